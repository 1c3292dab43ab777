## Dates
SELECT date '2021/1/2', date '2021.01.02', date '20210102', date '210102', date '2021.002', date 'J2459217' => 2021-01-02|2021-01-02|2021-01-02|2021-01-02|2021-01-02|2021-01-02
SELECT date 'March 7, 2022', date '7 Mar 2022', date '2022-Mar-07', date 'Mar-07-22', date 'Monday, 7 March 2022' => 2022-03-07|2022-03-07|2022-03-07|2022-03-07|2022-03-07
SELECT date '3/7/22', date '3/7/70', date '3-7-2022', date '2022-03-07T10:00:00Z' => 2022-03-07|1970-03-07|2022-03-07|2022-03-07
SELECT date '0753-04-21 BC', date 'April 21, 753 BC', date '0001-01-01' - 1, date '12345-06-07', date '4714-11-24 BC' => 0753-04-21 BC|0753-04-21 BC|0001-12-31 BC|12345-06-07|4714-11-24 BC
SELECT date 'epoch', date 'infinity', date '-infinity', date '+Infinity', date '5874897-12-31' => 1970-01-01|infinity|-infinity|infinity|5874897-12-31
SELECT date 'today' - date 'yesterday', date 'tomorrow' - current_date, date 'now' = current_date => 1|1|t
SELECT date '2023-02-29' => error 22008
SELECT date '0000-01-01' => error 22008
SELECT date '4714-11-23 BC' => error 22008
SELECT date '5874898-01-01' => error 22008
SELECT date '2022-03' => error 22007
SELECT date '2022-03-07 2022-03-08' => error 22007
SELECT date 'soon' => error 22007
SELECT date '' => error 22007
SELECT date '25/3/2022' => error 22008
SET DateStyle = DMY => ok
SELECT date '25/3/2022', date '1/2/3', date '2022-03-04' => 2022-03-25|2003-02-01|2022-03-04
SET DateStyle = YMD => ok
SELECT date '1/2/3', date '07-Mar-2022', date '22 Mar 07' => 2001-02-03|2022-03-07|2022-03-07

## Times
SELECT time '9:05', time '09:05:07.25', time '090507', time '0905', time 'T090507.5', time '9:05 pm', time '12:01 am', time 'allballs' => 09:05:00|09:05:07.25|09:05:07|09:05:00|09:05:07.5|21:05:00|00:01:00|00:00:00
SELECT time '24:00', time '23:59:60', time '23:59:59.9999996', time '10:00+02', time '2022-03-07 10:00 Europe/Berlin', time '12:30.5' => 24:00:00|24:00:00|24:00:00|10:00:00|10:00:00|00:12:30.5
SELECT time '24:00' > time '23:59:59.999999', time '24:00' + interval '1 min', time '24:00' - time '00:00' => t|00:01:00|24:00:00
SELECT time '24:00:01' => error 22008
SELECT time '10:60' => error 22008
SELECT time '13:00 pm' => error 22008
SELECT time '10:00 Europe/Berlin' => error 22007
SELECT timetz '10:00+02', timetz '10:00 -0330', timetz '10:00 PST', timetz '10:00', timetz '2022-07-01 10:00 Europe/Berlin', timetz '24:00+05:45:30' => 10:00:00+02|10:00:00-03:30|10:00:00-08|10:00:00+00|10:00:00+02|24:00:00+05:45:30
SELECT timetz '10:00+16' => error 22009
SELECT timetz '10:00+02' = timetz '09:00+01', timetz '10:00+02' < timetz '09:00+01', timetz '10:00+02' < time '09:00' => f|t|t
SELECT timetz '23:30+02' + interval '1 hour', timetz '10:00+02'::time, timetz '10:00+02' AT TIME ZONE 'UTC', date '2022-03-07' + timetz '10:00+02' => 00:30:00+02|10:00:00|08:00:00+00|2022-03-07 08:00:00+00
CREATE TABLE shifts (starts timetz PRIMARY KEY, ends time(1)) => ok
INSERT INTO shifts VALUES ('10:00+02', '24:00'), ('09:00+01', '10:00:00.25'), ('00:30+14', '23:59:59.96'), ('23:00-12', NULL) => ok 4
SELECT * FROM shifts ORDER BY starts => 00:30:00+14|24:00:00; 10:00:00+02|24:00:00; 09:00:00+01|10:00:00.3; 23:00:00-12|NULL
SELECT min(starts), max(starts), max(ends) FROM shifts => 00:30:00+14|23:00:00-12|24:00:00
SELECT ends FROM shifts WHERE starts = '09:00+01' => 10:00:00.3

## Timestamps
SELECT timestamp '2024-03-08 23:30:00-08', timestamp '20240308T233000', timestamp 'Fri Mar 8 11:30:00 PM 2024', timestamp '2024-03-08 24:00' => 2024-03-08 23:30:00|2024-03-08 23:30:00|2024-03-08 23:30:00|2024-03-09 00:00:00
SELECT timestamp '2024-03-08 10:00:00.1234565', timestamp '0044-03-15 12:00 BC', timestamp '200000-01-01', timestamp 'J2460378.25', timestamp 'epoch' => 2024-03-08 10:00:00.123456|0044-03-15 12:00:00 BC|200000-01-01 00:00:00|2024-03-08 06:00:00|1970-01-01 00:00:00
SELECT timestamptz '2024-03-08 23:30 -08', timestamptz '2024-03-08T23:30:00+0530', timestamptz '2024-03-08 23:30 JST', timestamptz '2024-07-08 23:30 europe/berlin' => 2024-03-09 07:30:00+00|2024-03-08 18:00:00+00|2024-03-08 14:30:00+00|2024-07-08 21:30:00+00
SELECT timestamptz '2024-03-08 233000-08', timestamptz '2024-03-08 10:00 UTC+3', timestamptz '2024-07-08 10:00 CET DST', timestamptz '2012-07-08 10:00 MSK', timestamptz '2024-07-08 10:00 Japan' => 2024-03-09 07:30:00+00|2024-03-08 13:00:00+00|2024-07-08 08:00:00+00|2012-07-08 06:00:00+00|2024-07-08 01:00:00+00
SELECT timestamptz '2011-03-27 02:30 MSK', timestamptz '2011-03-27 02:30 Europe/Moscow' => 2011-03-26 22:30:00+00|2011-03-26 23:30:00+00
SELECT timestamptz '2024-03-08 10:00 Mars/Olympus' => error 22023
SELECT timestamptz '2024-03-08 10:00 XYZ' => error 22007
SELECT timestamptz '2024-03-08 infinity' => error 22007
SELECT timestamp '294277-01-01' => error 22008
SELECT timestamp '294276-01-01' => 294276-01-01 00:00:00
  differs (year 294246) => error 22008
SELECT timestamptz 'now' = now(), timestamp 'today' = current_date, timestamp 'tomorrow 08:00' - timestamp 'today' => t|t|1 day 08:00:00

## Precision
CREATE TABLE ticks (a timestamp(0), b timestamptz(3), c time(2), d timetz(0), e interval(1), f interval day to minute) => ok
INSERT INTO ticks VALUES ('2024-01-01 00:00:00.7', '2024-01-01 00:00:00.12351', '10:00:00.005', '10:00:00.5+01', '1.26 s', '1 day 02:03:04') => ok 1
INSERT INTO ticks (a) VALUES ('1999-01-01 00:00:00.5'), ('infinity') => ok 2
SELECT * FROM ticks ORDER BY a => 1999-01-01 00:00:00|NULL|NULL|NULL|NULL|NULL; 2024-01-01 00:00:01|2024-01-01 00:00:00.124+00|10:00:00.01|10:00:01+01|00:00:01.3|1 day 02:03:00; infinity|NULL|NULL|NULL|NULL|NULL
SELECT * FROM ticks => @types a timestamp, b timestamptz, c time, d timetz, e interval, f interval
SELECT count(*) FROM ticks WHERE a = '2024-01-01 00:00:01' => 1
SELECT count(*) FROM ticks WHERE a = '2024-01-01 00:00:00.7' => 0
CREATE INDEX ON ticks (a) => ok
SELECT count(*) FROM ticks WHERE a > '2024-01-01 00:00:00.7' AND a < 'infinity' => 1
CREATE TABLE terms (a interval day, b interval year to month, c timestamp(1)[]) => ok
INSERT INTO terms VALUES ('3', '14', '{"2024-01-01 10:00:00.26"}'), ('36 hours', '1 year 40 days', NULL) => ok 2
UPDATE terms SET a = '5' WHERE c IS NULL => ok 1
SELECT * FROM terms ORDER BY a => 3 days|1 year 2 mons|{"2024-01-01 10:00:00.3"}; 5 days|1 year|NULL
CREATE TABLE more_terms (LIKE terms) => ok
SELECT format_type(atttypid, atttypmod) FROM pg_attribute WHERE attrelid IN ('ticks'::regclass, 'more_terms'::regclass) AND attnum > 0 ORDER BY attrelid, attnum => timestamp(0) without time zone; timestamp(3) with time zone; time(2) without time zone; time(0) with time zone; interval(1); interval day to minute; interval day; interval year to month; timestamp(1) without time zone[]
SELECT extract(microseconds FROM current_timestamp(0))::int % 1000000, localtime(0) = localtime::time(0), current_time(2) IS NULL => 0|t|f
SELECT current_time, localtime, localtimestamp, current_date => @types current_time timetz, localtime time, localtimestamp timestamp, current_date date

## Output styles
SET TimeZone = 'Europe/Berlin' => ok
# pgJDBC, which records the results, allows other styles only within a statement.
SELECT set_config('DateStyle', 'SQL, DMY', true), date '2024-07-01'::text, timestamp '2024-07-01 09:05:00.5'::text, timestamptz '2024-07-01 09:05Z'::text, date '0100-02-03 BC'::text => SQL, DMY|01/07/2024|01/07/2024 09:05:00.5|01/07/2024 11:05:00 CEST|03/02/0100 BC
SELECT set_config('DateStyle', 'Postgres, MDY', true), date '2024-07-01'::text, timestamp '2024-07-01 09:05:00.5'::text, timestamptz '2024-01-01 09:05Z'::text, timestamptz '1800-01-01 00:00Z'::text => Postgres, MDY|07-01-2024|Mon Jul 01 09:05:00.5 2024|Mon Jan 01 10:05:00 2024 CET|Wed Jan 01 00:53:28 1800 LMT
SELECT set_config('DateStyle', 'German', true), date '2024-07-01'::text, timestamptz '2024-07-01 09:05Z'::text, timestamptz '2024-07-01 09:05Z'::text::timestamptz = '2024-07-01 09:05Z' => German, DMY|01.07.2024|01.07.2024 11:05:00 CEST|t
SET DateStyle = 'ISO, SQL' => error 22023

## Intervals
SELECT interval '1 year 2 mons 3 days 04:05:06.7', interval '@ 3 hours 2 mins ago', interval '1.5 years', interval '1.75 months', interval '2.5 weeks' => 1 year 2 mons 3 days 04:05:06.7|-03:02:00|1 year 6 mons|1 mon 22 days 12:00:00|17 days 12:00:00
SELECT interval '2-3', interval '-2-3 4 5:06', interval '3 04:05', interval '90', interval '1h30m', interval '1 decade 2 centuries', interval '-1 day +2:00' => 2 years 3 mons|-2 years -3 mons +4 days 05:06:00|3 days 04:05:00|00:01:30|01:30:00|210 years|-1 days +02:00:00
SELECT interval 'P1Y2M3DT4H5M6.5S', interval 'P2W', interval 'PT-90M', interval 'P0001-02-03T04:05:06', interval 'P00010203T040506', interval 'P0.5D' => 1 year 2 mons 3 days 04:05:06.5|14 days|-01:30:00|1 year 2 mons 3 days 04:05:06|1 year 2 mons 3 days 04:05:06|12:00:00
SELECT interval '2' year, interval '2' day, interval '1.5' day, interval '3 4' day to hour, interval '3:04' minute to second, interval '1.256' second(2), interval(0) '1.5 s' => 2 years|2 days|1 day|3 days 04:00:00|00:03:04|00:00:01.26|00:00:02
SELECT '3'::interval hour, '1 year 5 months 3 days'::interval year, interval 'infinity', interval '-infinity' < interval '-1000 years' => 03:00:00|1 year|infinity|t
SELECT interval '3 4' => error 22007
SELECT interval '3 fortnights' => error 22007
SELECT interval 'day' => error 22007
SELECT interval '3000000000 days' => error 22015
SELECT interval '200000000 years' => error 22008
SELECT interval '1:60' => error 22015
SELECT interval '1 day 1 day' => error 22007
  differs (repeat a unit) => 2 days
SELECT INTERVAL 5 DAY, INTERVAL '2' weeks, interval '1 quarter' => @varve 5 days|14 days|3 mons
CREATE TABLE spans (n int, v interval) => ok
INSERT INTO spans VALUES (1, '0'), (2, '1-2'), (3, '-3 days -04:05:06.5'), (4, '1 mon -1 day 1 sec'), (5, '-1 year 3 days') => ok 5
SELECT v FROM spans ORDER BY n => 00:00:00; 1 year 2 mons; -3 days -04:05:06.5; 1 mon -1 days +00:00:01; -1 years +3 days
SET IntervalStyle = postgres_verbose => ok
SELECT v FROM spans ORDER BY n => '@ 0'; '@ 1 year 2 mons'; '@ 3 days 4 hours 5 mins 6.5 secs ago'; '@ 1 mon -1 days 1 sec'; '@ 1 year -3 days ago'
SET IntervalStyle = iso_8601 => ok
SELECT v FROM spans ORDER BY n => PT0S; P1Y2M; P-3DT-4H-5M-6.5S; P1M-1DT1S; P-1Y3D
SET IntervalStyle = sql_standard => ok
SELECT v, v::text::interval = v FROM spans ORDER BY n => 0|t; 1-2|t; -3 4:05:06.5|t; +0-1 -1 +0:00:01|t; -1-0 +3 +0:00:00|t
SELECT interval '-1 2:00' => -1 2:00:00
