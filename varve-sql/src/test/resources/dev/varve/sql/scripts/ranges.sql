## Values and operators
SELECT '[1,5]'::int4range, '(1,2)'::int4range, ' EMPTY '::numrange, '(,)'::daterange, '[1.0,2.50)'::numrange, '("2024-01-01 10:00",2024-01-02]'::tsrange, '[2024-01-01,infinity]'::daterange => [1,6)|empty|empty|(,)|[1.0,2.50)|("2024-01-01 10:00:00","2024-01-02 00:00:00"]|[2024-01-01,infinity]
SELECT int8range(1, NULL), daterange('2024-02-28', '2024-02-29', '[]'), tstzrange('2024-01-01 00:00+02', NULL, '()'), numrange(1, 1), numrange(1, 1, '[]'), pg_typeof(int4range(1, 2)) => [1,)|[2024-02-28,2024-03-01)|("2023-12-31 22:00:00+00",)|empty|[1,1]|int4range
SELECT '[5,1]'::int4range => error 22000
SELECT '[1,2147483647]'::int4range => error 22003
SELECT '[1,2,3]'::int4range => error 22P02
SELECT '[1,2'::int4range => error 22P02
SELECT '1,2)'::int4range => error 22P02
SELECT '[a,2)'::int4range => error 22P02
SELECT '["",2)'::int4range => error 22P02
SELECT int4range(1, 2, '{}') => error 42601
CREATE TABLE spans (r numrange PRIMARY KEY) => ok
INSERT INTO spans VALUES ('empty'), ('[1,2)'), ('[2,3]'), ('(2,5)'), ('(,2]'), ('[0,)'), ('[3,3]') => ok 7
INSERT INTO spans VALUES ('[1.0,2.00)') => error 23505
SELECT r, lower(r), upper(r), isempty(r), lower_inc(r), upper_inc(r), lower_inf(r), upper_inf(r), r @> 2.0, 3.0 <@ r FROM spans ORDER BY r => empty|NULL|NULL|t|f|f|f|f|f|f; (,2]|NULL|2|f|f|t|t|f|t|f; [0,)|0|NULL|f|t|f|f|t|t|t; [1,2)|1|2|f|t|f|f|f|f|f; [2,3]|2|3|f|t|t|f|f|t|t; (2,5)|2|5|f|f|f|f|f|f|t; [3,3]|3|3|f|t|t|f|f|f|t
SELECT string_agg(concat(a.r @> b.r, a.r <@ b.r, a.r && b.r, a.r << b.r, a.r >> b.r, a.r &< b.r, a.r &> b.r, a.r -|- b.r, a.r < b.r), ' ' ORDER BY b.r) FROM spans a, spans b GROUP BY a.r ORDER BY a.r => ttfffffff ftfffffft ftfffffft ftfffffft ftfffffft ftfffffft ftfffffft; tffffffff tttffttff fftfftfft tftffffft fftfftfft ffftftftt ffftftfft; tffffffff fftffftff tttffttff tftffffft tftffffft tftffffft tftffffft; tffffffff fttffttff fttffttff tttffttff ffftftftt ffftftfft ffftftfft; tffffffff fftffftff fttffttff fffftfttf tttffttff fftfftfft tftfftfft; tffffffff fffftfttf fttffttff fffftftff fftffftff tttffttff tftffffft; tffffffff fffftftff fttffttff fffftftff fttffttff fttffttff tttffttff
SELECT string_agg(concat(a.r * b.r, range_merge(a.r, b.r)), ' ' ORDER BY b.r) FROM spans a, spans b GROUP BY a.r ORDER BY a.r => emptyempty empty(,2] empty[0,) empty[1,2) empty[2,3] empty(2,5) empty[3,3]; empty(,2] (,2](,2] [0,2](,) [1,2)(,2] [2,2](,3] empty(,5) empty(,3]; empty[0,) [0,2](,) [0,)[0,) [1,2)[0,) [2,3][0,) (2,5)[0,) [3,3][0,); empty[1,2) [1,2)(,2] [1,2)[0,) [1,2)[1,2) empty[1,3] empty[1,5) empty[1,3]; empty[2,3] [2,2](,3] [2,3][0,) empty[1,3] [2,3][2,3] (2,3][2,5) [3,3][2,3]; empty(2,5) empty(,5) (2,5)[0,) empty[1,5) (2,3][2,5) (2,5)(2,5) [3,3](2,5); empty[3,3] empty(,3] [3,3][0,) empty[1,3] [3,3][2,3] [3,3](2,5) [3,3][3,3]
SELECT r - '[2,4)', r + '[2,4)' FROM spans WHERE r <> '[0,)' AND r <> '(2,5)' ORDER BY r => empty|[2,4); (,2)|(,4); [1,2)|[1,4); empty|[2,4); empty|[2,4)
SELECT numrange(0, 9) - numrange(2, 3) => error 22000
SELECT int4range(1, 2) + int4range(3, 4) => error 22000
SELECT int4range(1, 2, '[]') -|- int4range(3, 4), int4range(1, 9) @> '[2,3)', lower('AB'), 5 & 4 > 1 => t|t|ab|t
SELECT r FROM spans WHERE r > '[2,3)' ORDER BY r DESC => [3,3]; (2,5); [2,3]
CREATE TABLE stays (during tstzrange, earlier daterange[]) => ok
CREATE INDEX ON stays USING gist (during) => ok
INSERT INTO stays VALUES ('[2024-01-01, 2024-01-05)', ARRAY[daterange('2023-01-01', NULL), 'empty']) => ok 1
SELECT *, to_json(during) FROM stays WHERE during @> '2024-01-02'::timestamptz AND during && tstzrange('2024-01-04', now()) => ["2024-01-01 00:00:00+00","2024-01-05 00:00:00+00")|{"[2023-01-01,)",empty}|"[\"2024-01-01 00:00:00+00\",\"2024-01-05 00:00:00+00\")"
SELECT t.typname, t.typtype, t.typcategory, t.typinput, rngsubtype::regtype FROM pg_range JOIN pg_type t ON t.oid = rngtypid ORDER BY 1 => daterange|r|R|range_in|date; int4range|r|R|range_in|integer; int8range|r|R|range_in|bigint; numrange|r|R|range_in|numeric; tsrange|r|R|range_in|timestamp without time zone; tstzrange|r|R|range_in|timestamp with time zone
