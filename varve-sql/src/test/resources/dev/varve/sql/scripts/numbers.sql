## Literals and input
SELECT 1_000_000, 0xFF, 0o17, 0b101, -0x8000_0000, 0x1_0000_0000_0000_0000, 1_0.2_5, 1e3, 1.5e-3, .5, 5. => 1000000|255|15|5|-2147483648|18446744073709551616|10.25|1000|0.0015|0.5|5
SELECT 1e3, 0xFF, 0xFFFFFFFF, 9223372036854775808, 1::real + 1::real, 1::real + 1, floor(7), round(7, 1), 2 ^ 3, 2.0 ^ 3, 1::int2 & 1::int2, abs(1::int2) => @types ?column? numeric, ?column? int4, ?column? int8, ?column? numeric, ?column? float4, ?column? float8, floor float8, round numeric, ?column? float8, ?column? numeric, ?column? int2, abs int2
SELECT 1e-1 + 2e-1 = 0.3, 1.1 ^ 2 = 1.21, power(2::numeric, 64) - 1, 19.99::real::numeric, (0.1::float8 + 0.2)::numeric, floor(7) / 2 => t|t|18446744073709551615|19.99|0.3|3.5
SELECT 1__0 => error 42601
SELECT 0x => error 42601
SELECT 1e => error 42601
SELECT ' 1_024 '::int, '-0x7f'::int2, '0b_11'::int8, '0o777'::numeric, '1_0.5e1_0'::numeric, '+5'::int, '-9223372036854775808'::int8 => 1024|-127|3|511|105000000000|5|-9223372036854775808
SELECT '1_'::int => error 22P02
SELECT '1.0'::int => error 22P02
SELECT '0x8000'::int2 => error 22003
SELECT '9223372036854775808'::int8 => error 22003
SELECT '1_0'::float8 => error 22P02
SELECT '1e39'::real => error 22003
SELECT '1e400'::float8 => error 22003
SELECT '1e-60'::real => error 22003
SELECT '-NaN'::numeric => error 22P02
SELECT '1e131072'::numeric => error 22003
SELECT length(1e131071::text), scale(1e-16383), int4(2.5), int8('12'), float8(1) / 4, float4(0.1), int2(3.5::float8) => 131072|16383|3|12|0.25|0.1|4

## Division and rounding
SELECT 1 / 3.0, 10 / 4.0, 100000 / 3.0, 1 / 30000.0, 0 / 5.0, 1e20 / 3, 2 / 3.000000000000000000000, 7.50 % 2, -7.5 % 2, div(-7.5, 2) => 0.33333333333333333333|2.5000000000000000|33333.333333333333|0.000033333333333333333333|0.00000000000000000000|33333333333333333333|0.666666666666666666667|1.50|-1.5|-3
SELECT avg(x), avg(x::numeric(5, 2)), variance(x), stddev(x) FROM (VALUES (1), (2), (4)) t(x) => 2.3333333333333333|2.3333333333333333|2.3333333333333333|1.5275252316519467
SELECT round(2.5), round(-2.5), round(2.5::float8), round(1234.567, 2), round(1234.567, -2), round(1.5, 4), trunc(-1.99, 1), ceil(-0.5), floor(-0.5), sign(-2.5) => 3|-3|2|1234.57|1200|1.5000|-1.9|0|-1|-1
SELECT scale(1.500), min_scale(1.500), trim_scale(1.500), trim_scale(100.00), scale('NaN'::numeric), trim_scale(1234567890123456789000.000) => 3|1|1.5|100|NULL|1234567890123456789000
SELECT gcd(12, -18), lcm(4, 6), gcd(0, 0), gcd(1.5, 0.25), lcm(1.5, 0.2), factorial(0), factorial(25) => 6|12|0|0.25|3.0|1|15511210043330985984000000
SELECT gcd(-2147483648, 0) => error 22003
SELECT lcm(2147483647, 2) => error 22003
SELECT factorial(-1) => error 22003
SELECT factorial(40000) => error 22003
SELECT width_bucket(5.35, 0, 10, 5), width_bucket(-1, 0, 10, 5), width_bucket(10, 0, 10, 5), width_bucket(2::float8, 10, 0, 5), width_bucket('inf'::numeric, 0, 1, 3) => 3|0|6|5|4
SELECT width_bucket(1, 2, 2, 5) => error 2201G
SELECT random(3, 3), random(1, 6) BETWEEN 1 AND 6, scale(random(0.00, 1)), random_normal(5, 0) => 3|t|2|5
SELECT setseed(-0.25) => ''
SELECT random(), random() => 0.5553213340039351|0.25148985326005135
SELECT setseed(2) => error 22023
SELECT random(2, 1) => error 22023

## Powers and logarithms
SELECT sqrt(2.0), sqrt(1e10), sqrt(0.0001), sqrt(123456789012345678901234567890), sqrt(2), |/ 16.0, ||/ 8, @ -3.5 => 1.414213562373095|100000.00000000000|0.01000000000000000|351364182882014.4|1.4142135623730951|4|2|3.5
SELECT exp(1.0), exp(-10.5), exp(100.0), exp(0.000001), exp(1.000000000000000000000000000000) => 2.7182818284590452|0.00002753644934974716|26881171418161354484126255515800135873611118.8|1.0000010000005000|2.718281828459045235360287471353
SELECT ln(2.0), ln(1.0), ln(1.0000001), ln(0.95), ln(1e100), ln(1e-100), log(1000.0), log(2, 1024), log(1.5, 0.001), log(100) => 0.6931471805599453|0.0000000000000000|0.00000009999999500000033|-0.051293294387550533|230.25850929940457|-230.2585092994045684017991454684364207601101488628772976033327900967572609677352480235997205089598298342|3.0000000000000000|10.0000000000000000|-17.0366207618027184|2
SELECT 2.0 ^ 10, 2.0 ^ -10, 2.0 ^ 0.5, (-1.5) ^ 3, 0.0 ^ 0, 0.0 ^ 2.5, 1.0001 ^ 100000, 12345.678 ^ 7.25, 0.5 ^ 200.5, (-1.0) ^ 3000000001 => 1024.0000000000000|0.0009765625000000000|1.4142135623730950|-3.3750000000000000|1.0000000000000000|0.0000000000000000|22015.456048552199|460769108609458846409791231178.047|0.0000000000000000000000000000000000000000000000000000000000004400336302403101|-1.0000000000000000
SELECT 0.1 ^ 5000 = 0, exp(-7000.0) = 0, length((7.0 ^ 100000)::text) => t|t|84512
SELECT sqrt(-1.0) => error 2201F
SELECT ln(0.0) => error 2201E
SELECT log(1.0, 5.0) => error 22012
SELECT 0.0 ^ -1 => error 2201F
SELECT (-8.0) ^ 0.5 => error 2201F
SELECT 10.0 ^ 200000 => error 22003
SELECT exp(7000.0) => error 22003

## NaN and infinities
CREATE TABLE s (n int, v numeric, small numeric(6, 2)) => ok
INSERT INTO s VALUES (1, 'NaN', 'NaN'), (2, 'Infinity', 1.5), (3, '-inf', -2), (4, 0, 0), (5, 1e500, NULL) => ok 5
SELECT n FROM s ORDER BY v => 3; 4; 5; 2; 1
SELECT v + 1, v - v, v * 0, 1 / nullif(v, 0), 5 % nullif(v, 0), -v, abs(v), sign(v), round(v, 1), v::float8, v::text FROM s WHERE n < 5 ORDER BY n => NaN|NaN|NaN|NaN|NaN|NaN|NaN|NaN|NaN|NaN|NaN; Infinity|NaN|NaN|0|5|-Infinity|Infinity|1|Infinity|Infinity|Infinity; -Infinity|NaN|NaN|0|5|Infinity|Infinity|-1|-Infinity|-Infinity|-Infinity; 1|0|0|NULL|NULL|0|0|0|0.0|0|0
SELECT small + 1, small * small, small - 1000, small::float8, small > 1 FROM s ORDER BY small => -1.00|4.0000|-1002.00|-2|f; 1.00|0.0000|-1000.00|0|f; 2.50|2.2500|-998.50|1.5|t; NaN|NaN|NaN|NaN|t; NULL|NULL|NULL|NULL|NULL
SELECT sum(small), avg(small), max(small), min(v), stddev(v) FROM s => NaN|NaN|NaN|-Infinity|NaN
SELECT sum(v) FROM s WHERE n IN (2, 4) => Infinity
SELECT sum(v) FROM s WHERE n IN (2, 3) => NaN
SELECT sqrt(v), exp(v), ln(v), 2 ^ v, v ^ 0, v ^ -1, 0.5 ^ v FROM s WHERE n < 3 ORDER BY n => NaN|NaN|NaN|NaN|1|NaN|NaN; Infinity|Infinity|Infinity|Infinity|1|0|0
CREATE INDEX ON s (v) => ok
CREATE INDEX ON s (small) => ok
SELECT n FROM s WHERE v = 'NaN' => 1
SELECT n FROM s WHERE v >= 'Infinity' ORDER BY n => 1; 2
SELECT n FROM s WHERE small = 'NaN'::float8 => 1
SELECT n FROM s WHERE small < 'Infinity' ORDER BY n => 2; 3; 4
SELECT count(DISTINCT v) FROM (SELECT v FROM s UNION ALL SELECT small FROM s) t => 7
SELECT 'NaN'::numeric::int => error 0A000
SELECT 'inf'::numeric(6, 2) => error 22003
SELECT * FROM generate_series(1.0, 'inf') => error 22023

## Scales
CREATE TABLE r (hundreds numeric(3, -2), tiny numeric(2, 5)) => ok
INSERT INTO r VALUES (12351, 0.000126), (-49, -0.000004) => ok 2
SELECT *, hundreds + 1, tiny * 2 FROM r ORDER BY 1 => 0|0.00000|1|0.00000; 12400|0.00013|12401|0.00026
SELECT sum(hundreds), sum(tiny) FROM r => 12400|0.00013
SELECT * FROM r => @types hundreds numeric, tiny numeric
INSERT INTO r (hundreds) VALUES (99950) => error 22003
INSERT INTO r (tiny) VALUES (0.001) => error 22003

## Integers
SELECT 12 & 10, 12 | 10, 12 # 10, ~12, 1 << 31, 1::int8 << 31, -8 >> 1, 1::int2 << 15, (-2147483648) % -1 => 8|14|6|-13|-2147483648|2147483648|-4|-32768|0
SELECT abs(-2147483648) => error 22003
SELECT 32767::int2 + 1::int2 => error 22003
SELECT 2147483647.5::int => error 22003

## Floats
SELECT 1e15::float8, 1e14::float8, 0.0001::float8, 0.00001::float8, 1e23::float8, 5e-324::float8, '-0'::float8, 1000000::real, 123456.7::real, 1.4e-45::real, 33554448::real => 1e+15|100000000000000|0.0001|1e-05|9.999999999999999e+22|5e-324|-0|1e+06|123456.7|1e-45|3.3554448e+07
SELECT 0.1::real + 0.2::real, 0.1::real + 0.2::float8, 16777216::real + 1::real, 'nan'::float8 / 0, power(1, 'nan'::float8), power(-1, 'inf'::float8), sign('nan'::float8) => 0.3|0.30000000149011613|1.6777216e+07|NaN|1|1|0
SELECT float4send(1.5), int2send(-2::int2), numeric_send(-12345.06), numeric_send(0.00), numeric_send('NaN') => \x3fc00000|\xfffe|\x0003000140000002000109290258|\x0000000000000002|\x00000000c0000000
SELECT coalesce(0.1::real, 0), greatest(0.1::real, 0), CASE WHEN true THEN 0.1::real ELSE 0.5 END, ARRAY[0.1::real, 1], 0.1::real = 0.1, 0.1::real IN (0.1, 0.2), nullif(0.1::real, 0), nullif(0.1::real, 0.1) IS NULL, bool(1) => 0.1|0.1|0.1|{0.1,1}|f|t|0.1|f|t
SELECT 0.1::real UNION ALL SELECT 1 => 0.1; 1
SELECT 3e38::real * 10::real => error 22003
SELECT 1e308::float8 * 10 => error 22003
SELECT exp(1000::float8) => error 22003
SELECT asin(2) => error 22003
SELECT sin('inf') => error 22003
SELECT sind(30), cosd(60), tand(45), cotd(45), tand(90), sind(-270), asind(0.5), acosd(-0.5), atand(1), atan2d(-1, 0), degrees(pi()), cot(0) => 0.5|0.5|1|1|Infinity|1|30|120|45|-90|180|Infinity
SET extra_float_digits = -2 => ok
SELECT pi(), 1 / 3::real, 1e13::float8, sinh(1), cosh(1), tanh(1), asinh(1), acosh(2), atanh(0.5), atanh(1) => 3.14159265359|0.3333333333333|1e+13|1.175201193644|1.543080634815|0.7615941559558|0.8813735870195|1.316957896925|0.5493061443341|Infinity
SELECT erf(0.3), erf(-1.5), erfc(0.9), erfc(4), erfc(20), gamma(6), gamma(0.5), gamma(-2.5), gamma(150.5), lgamma(0.5), lgamma(1000), lgamma(-2.5) => 0.3286267594591|-0.9661051464753|0.2030917875772|1.541725790028e-08|5.395865611608e-176|120|1.772453850906|-0.9453087204829|4.661072627097e+261|0.5723649429247|5905.220423209|-0.05624371649767
SELECT gamma(-1) => error 22003

## to_char and to_number
CREATE TABLE v (n int, x numeric) => ok
INSERT INTO v VALUES (1, 0), (2, -0.5), (3, 12), (4, -1234.567), (5, 98765) => ok 5
SELECT to_char(x, '9,999.99'), to_char(x, 'FM9G999D99'), to_char(x, '0000.00'), to_char(x, 'FM9990.00') FROM v ORDER BY n => '      .00'|0.|' 0000.00'|0.00; '     -.50'|-.5|-0000.50|-0.50; '    12.00'|12.|' 0012.00'|12.00; -1,234.57|-1,234.57|-1234.57|-1234.57; ' #,###.##'|#,###.##|' ####.##'|####.##
SELECT to_char(x, 'S9999.9'), to_char(x, '9999.9S'), to_char(x, '9999MI'), to_char(x, 'SG9999'), to_char(x, '9999PL'), to_char(x, '9999.9PR'), to_char(x, 'FM9999PR') FROM v ORDER BY n => '    +.0'|'    .0+'|'   0 '|+   0|'    0+'|'     .0 '|0; '    -.5'|'    .5-'|'   1-'|-   1|'   -1 '|'    <.5>'|<1>; '  +12.0'|'  12.0+'|'  12 '|+  12|'   12+'|'   12.0 '|12; -1234.6|1234.6-|1235-|-1235|'-1235 '|<1234.6>|<1235>; +####.#|####.#+|'#### '|+####|' ####+'|' ####.# '|####
SELECT to_char(x, '9999th'), to_char(x, '9.99EEEE'), to_char(x, '99999V99'), to_char(x, 'L99 99" units"'), to_char(x, 'FMRN') FROM v ORDER BY n => '    0th'|' 0.00e+00'|'       0'|'      0 units'|###############; '   -1'|-5.00e-01|'     -50'|'     -1 units'|###############; '   12th'|' 1.20e+01'|'    1200'|'     12 units'|XII; -1235|-1.23e+03|' -123457'|' -12 35 units'|###############; ' ####'|' 9.88e+04'|' 9876500'|'  ## ## units'|###############
SELECT to_char(1994, 'RN'), to_char(49, 'FMrn'), to_char(1.5::real, '9.99999999'), to_char(2.5::float8, '9'), to_char('NaN'::numeric, '999.9'), to_char(123::int8, '099999') => '        MCMXCIV'|xlix|' 1.50000'|' 2'|' NaN'|' 000123'
SELECT to_char(1, '9.9.9') => error 42601
SELECT to_char(1, 'S9MI') => error 42601
SELECT to_number('1,234.50', '9,999.99'), to_number('12.5-', '99.9S'), to_number('<7>', '9PR'), to_number('$ 42', 'L999'), to_number('1.239', '9.99'), to_number('3rd', '9th'), to_number('mcmxciv', 'RN'), to_number('1234', '99V99') => 1234.50|-12.5|-7|42|1.23|3|1994|12.340000000000000000
SELECT to_number('abc', '999') => error 22P02
SELECT to_number('IIII', 'RN') => error 22P02

## Long numbers in a filter can be cancelled
SET statement_timeout = 50 => ok
SELECT count(*) FROM generate_series(1, 100000000) i WHERE (1e100000 + i) / (7e50000 + i) < 0 => error 57014
## hexadecimal and infinite floats
SELECT '0x1F'::float8, ' -0X.8p2'::real, to_char('inf'::real, '99.99'), to_char('nan'::real, '999.9999') => 31|-2|' ##.'|' NaN'
SELECT '0x.p1'::float8 => error 22P02
