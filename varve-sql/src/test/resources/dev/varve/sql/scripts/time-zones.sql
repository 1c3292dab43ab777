## Setting a zone
SET TIME ZONE 'europe/berlin' => ok
SHOW timezone => Europe/Berlin
SELECT timestamptz '2026-07-01 23:30+00', timestamptz '2026-07-01 23:30+00'::date, timestamptz '2026-07-01 23:30+00'::time, timestamptz '2026-07-01 23:30+00'::timetz => 2026-07-02 01:30:00+02|2026-07-02|01:30:00|01:30:00+02
SELECT timestamptz '2026-07-01 10:00' AT TIME ZONE 'UTC', date '2026-01-01'::timestamptz, timestamptz '1850-01-01 00:00Z', timestamptz '2026-07-01 10:00Z' AT LOCAL => 2026-07-01 08:00:00|2026-01-01 00:00:00+01|1850-01-01 00:53:28+00:53:28|2026-07-01 12:00:00
SET TIME ZONE -3.5 => ok
SHOW timezone => <-03:30>+03:30
SELECT timestamptz '2026-07-01 12:00Z' => 2026-07-01 08:30:00-03:30
SET TIME ZONE INTERVAL '+05:45' HOUR TO MINUTE => ok
SELECT timestamptz '2026-07-01 12:00Z' => 2026-07-01 17:45:00+05:45
SET timezone = 'UTC+3' => ok
SELECT timestamptz '2026-07-01 12:00Z' => 2026-07-01 09:00:00-03
SET timezone = 'AAA-10BBB,M10.1.0,M4.1.0/3' => ok
SELECT timestamptz '2026-07-01 12:00Z', timestamptz '2026-01-01 12:00Z', timestamptz '2026-10-04 02:30', timestamptz '2026-04-05 02:30' => 2026-07-01 22:00:00+10|2026-01-01 23:00:00+11|2026-10-04 03:30:00+11|2026-04-05 02:30:00+10
SET timezone = 'Atlantis/Capital' => error 22023
BEGIN => ok
SET LOCAL timezone = 'Asia/Tokyo' => ok
SELECT timestamptz '2026-07-01 12:00Z' => 2026-07-01 21:00:00+09
COMMIT => ok
SELECT timestamptz '2026-07-01 12:00Z' => 2026-07-01 22:00:00+10

## AT TIME ZONE
SELECT timestamp '2024-07-01 12:00' AT TIME ZONE 'America/New_York', timestamptz '2024-07-01 12:00Z' AT TIME ZONE 'PST', timestamptz '2024-07-01 12:00Z' AT TIME ZONE '+02', timestamptz '2024-07-01 12:00Z' AT TIME ZONE INTERVAL '2 hours' => 2024-07-01 16:00:00+00|2024-07-01 04:00:00|2024-07-01 10:00:00|2024-07-01 14:00:00
SELECT date '2024-07-01' AT TIME ZONE 'Europe/Berlin', timestamptz 'infinity' AT TIME ZONE 'Asia/Tokyo', timezone('Asia/Kolkata', '2024-07-01 12:00Z') => 2024-07-01 02:00:00|infinity|2024-07-01 17:30:00
SELECT now() AT TIME ZONE 'Nowhere' => error 22023
SELECT now() AT TIME ZONE INTERVAL '1 day' => error 22023
SELECT date_trunc('day', timestamptz '2024-07-01 12:00Z', 'Australia/Sydney'), date_add(timestamptz '2024-03-30 12:00Z', interval '1 day', 'Europe/Berlin'), date_subtract(timestamptz '2024-03-31 12:00Z', interval '1 day', 'Europe/Berlin') => 2024-06-30 14:00:00+00|2024-03-31 11:00:00+00|2024-03-30 13:00:00+00

## Daylight saving time
SET timezone = 'America/New_York' => ok
SELECT timestamptz '2024-03-10 02:30', timestamptz '2024-11-03 01:30', timestamptz '2024-11-03 01:30 EDT' => 2024-03-10 03:30:00-04|2024-11-03 01:30:00-05|2024-11-03 01:30:00-04
SELECT timestamptz '2024-03-09 12:00' + interval '1 day', timestamptz '2024-03-09 12:00' + interval '24 hours', timestamptz '2024-03-11' - timestamptz '2024-03-10', timestamptz '2024-03-11' - timestamp '2024-03-10' => 2024-03-10 12:00:00-04|2024-03-10 13:00:00-04|23:00:00|23:00:00
SELECT date_trunc('hour', timestamptz '2024-11-03 01:30 EDT'), date_trunc('day', timestamptz '2024-11-03 12:00'), extract(hour FROM timestamptz '2024-07-01 02:00Z'), extract(timezone FROM timestamptz '2024-07-01 02:00Z') => 2024-11-03 01:00:00-04|2024-11-03 00:00:00-04|22|-14400
SELECT * FROM generate_series(timestamptz '2024-03-09', timestamptz '2024-03-11', interval '1 day') => 2024-03-09 00:00:00-05; 2024-03-10 00:00:00-05; 2024-03-11 00:00:00-04
SELECT age(timestamptz '2024-03-11', timestamptz '2024-03-09'), make_timestamptz(2024, 7, 1, 0, 0, 0), to_timestamp('2024-07-01', 'YYYY-MM-DD'), extract(epoch FROM timestamptz '1970-01-01') => 2 days|2024-07-01 00:00:00-04|2024-07-01 00:00:00-04|18000.000000
SELECT localtimestamp + interval '1 hour' > current_timestamp, localtimestamp = now(), greatest(timestamp '2024-07-01 09:00', timestamptz '2024-07-01 12:00Z'), coalesce(date '2024-07-01', now()) => t|t|2024-07-01 09:00:00-04|2024-07-01 00:00:00-04

## Columns
SET timezone = 'America/New_York' => ok
CREATE TABLE log (n int PRIMARY KEY, local timestamp, instant timestamptz, day date, made timestamp DEFAULT now()) => ok
INSERT INTO log (n, local, instant, day) VALUES (1, timestamptz '2024-07-01 02:30Z', timestamp '2024-06-30 22:30', timestamptz '2024-07-01 02:30Z') => ok 1
INSERT INTO log (n, local, instant, day) VALUES (2, '2024-11-03 00:59', '2024-11-03 00:59', '2024-11-03'), (3, '2024-11-03 01:00', '2024-11-03 01:00 EDT', '2024-11-04'), (4, '2024-11-03 01:45', '2024-11-03 01:45', 'infinity') => ok 3
SELECT n, local, instant, day, local = instant, localtimestamp - made < interval '10 min' FROM log ORDER BY n => 1|2024-06-30 22:30:00|2024-06-30 22:30:00-04|2024-06-30|t|t; 2|2024-11-03 00:59:00|2024-11-03 00:59:00-04|2024-11-03|t|t; 3|2024-11-03 01:00:00|2024-11-03 01:00:00-04|2024-11-04|f|t; 4|2024-11-03 01:45:00|2024-11-03 01:45:00-05|infinity|t|t
CREATE INDEX ON log (local) => ok
CREATE INDEX ON log (instant) => ok
CREATE INDEX ON log (day) => ok
SELECT n FROM log WHERE local = timestamptz '2024-07-01 02:30Z' => 1
SELECT n FROM log WHERE instant = timestamp '2024-06-30 22:30' => 1
SELECT n FROM log WHERE day = timestamptz '2024-11-03 04:00Z' => 2
SELECT n FROM log WHERE day >= timestamptz '2024-11-03 04:00:01Z' ORDER BY n => 3; 4
SELECT n FROM log WHERE instant < date '2024-07-01' => 1
SELECT n FROM log WHERE local > timestamptz '2024-11-03 01:50 EDT' ORDER BY n => 3; 4
SELECT n FROM log WHERE timestamptz '2024-11-03 01:50 EDT' >= local ORDER BY n => 1; 2
SELECT n FROM log WHERE local >= timestamptz '2024-11-03 01:50 EDT' ORDER BY n => 3; 4
SELECT n FROM log WHERE local = timestamptz '2024-11-03 01:00 EDT' => (no rows)
SELECT n FROM log WHERE local IN (timestamptz '2024-07-01 02:30Z', timestamptz '2024-11-03 01:45 EST') ORDER BY n => 1; 4
SELECT n FROM log WHERE local IN (SELECT instant FROM log) ORDER BY n => 1; 2; 4
SELECT a.n, b.n FROM log a JOIN log b ON a.local = b.instant ORDER BY 1 => 1|1; 2|2; 4|4
ALTER TABLE log ADD COLUMN since timestamptz DEFAULT '2024-01-01' => ok
ALTER TABLE log ALTER COLUMN local TYPE timestamptz => ok
SET timezone = 'UTC' => ok
# Not under RECOVERY: a recovery casts in UTC
SELECT local, since FROM log WHERE n = 1 => 2024-07-01 02:30:00+00|2024-01-01 05:00:00+00

## One statement in two zones
SELECT timestamptz '2024-07-01', date '1/2/3', timestamptz '2024-07-01 00:00Z'::text => 2024-07-01 00:00:00+00|2003-01-02|2024-07-01 00:00:00+00
b: SET timezone = 'Asia/Tokyo' => ok
b: SET DateStyle = 'ISO, DMY' => ok
b: SELECT timestamptz '2024-07-01', date '1/2/3', timestamptz '2024-07-01 00:00Z'::text => 2024-07-01 00:00:00+09|2003-02-01|2024-07-01 09:00:00+09
SET timezone = 'America/Lima' => ok
SELECT timestamptz '2024-07-01', date '1/2/3', timestamptz '2024-07-01 00:00Z'::text => 2024-07-01 00:00:00-05|2003-01-02|2024-06-30 19:00:00-05
SELECT timestamptz 'now' = now() => t
SELECT timestamptz 'now' = now() => t

## Stored SQL keeps the meaning that its literals had
SET timezone = 'Asia/Tokyo' => ok
SET DateStyle = 'ISO, DMY' => ok
CREATE TABLE offers (n int, starts timestamptz DEFAULT '2024-07-01' CHECK (starts >= '2024-07-01'), day date DEFAULT date '1/2/2024', made timestamptz DEFAULT 'now') => ok
CREATE INDEX ON offers (n) WHERE starts > '2024-08-01' => ok
CREATE INDEX ON offers (date_trunc('day', starts, 'UTC')) => ok
CREATE INDEX ON offers (date_trunc('day', starts)) => error 42P17
CREATE VIEW early AS SELECT n, timestamptz '2024-07-01 09:00' AS nine FROM offers WHERE starts < '2024-07-01 01:00' => ok
b: INSERT INTO offers (n) VALUES (1) => ok 1
b: INSERT INTO offers (n, starts) VALUES (2, '2024-06-30 16:00') => ok 1
b: INSERT INTO offers (n, starts) VALUES (3, '2024-06-30 14:59') => error 23514
b: SELECT n, starts, day FROM offers ORDER BY n => 1|2024-06-30 15:00:00+00|2024-02-01; 2|2024-06-30 16:00:00+00|2024-02-01
b: SELECT count(DISTINCT made) FROM offers => 1
b: SELECT * FROM early => 1|2024-07-01 00:00:00+00

## Text and JSON
SET timezone = 'Asia/Kolkata' => ok
CREATE TABLE one AS SELECT timestamptz '2024-07-01 00:00Z' AS t => ok 1
SELECT 'at ' || t, concat(t), concat_ws(',', t), format('%s %L', t, t), ARRAY[t], ROW(t), array_to_string(ARRAY[t], ''), quote_literal(t) FROM one => at 2024-07-01 05:30:00+05:30|2024-07-01 05:30:00+05:30|2024-07-01 05:30:00+05:30|2024-07-01 05:30:00+05:30 '2024-07-01 05:30:00+05:30'|{"2024-07-01 05:30:00+05:30"}|("2024-07-01 05:30:00+05:30")|2024-07-01 05:30:00+05:30|'2024-07-01 05:30:00+05:30'
SELECT to_json(t), to_jsonb(t), json_build_object(t, t), row_to_json(one), to_json(timestamptz 'infinity'), to_json(timestamp '0044-03-15 BC'), to_json('NaN'::numeric) FROM one => "2024-07-01T05:30:00+05:30"|"2024-07-01T05:30:00+05:30"|{"2024-07-01T05:30:00+05:30" : "2024-07-01T05:30:00+05:30"}|{"t":"2024-07-01T05:30:00+05:30"}|"infinity"|"0044-03-15T00:00:00 BC"|"NaN"
SELECT '{2024-07-01}'::timestamptz[], ARRAY[t]::date[], ARRAY[t]::text[], t = ANY (ARRAY[timestamp '2024-07-01 05:30']), t::timestamp = ANY (ARRAY[t]) FROM one => {"2024-07-01 00:00:00+05:30"}|{2024-07-01}|{"2024-07-01 05:30:00+05:30"}|t|t
SELECT nullif(t, timestamp '2024-07-01 05:30'), CASE t WHEN timestamp '2024-07-01 05:30' THEN 1 END, t IS DISTINCT FROM timestamp '2024-07-01 05:30', (t, 1) = (timestamp '2024-07-01 05:30', 1) FROM one => NULL|1|f|t
SELECT t FROM one UNION SELECT timestamp '2024-07-01 05:30' => 2024-07-01 05:30:00+05:30
SELECT count(*) OVER (ORDER BY x RANGE interval '1 month' PRECEDING) FROM (VALUES (timestamptz '2024-03-01 00:00'), ('2024-02-01 00:00')) v(x) ORDER BY x => 1; 2
CREATE TABLE days (day timestamp PRIMARY KEY) => ok
INSERT INTO days VALUES ('2024-07-01 05:30') => ok 1
SELECT count(*) FROM one JOIN days ON day = t => 1
SELECT count(*) FROM one WHERE EXISTS (SELECT FROM days WHERE day >= t AND day <= t) => 1

## A date is an instant in AT LOCAL
SET TIME ZONE 'Europe/Berlin' => ok
SELECT date '2020-02-29' AT LOCAL => 2020-02-29 00:00:00
SELECT date '2020-02-29' AT TIME ZONE interval '3 hours' => 2020-02-29 02:00:00
