## Operators
SELECT date '2024-02-28' + 2, 2 + date '2024-02-28', date '2024-03-01' - date '2023-03-01', date '2024-01-31' + interval '1 month', time '10:00' + date '2024-01-31' => 2024-03-01|2024-03-01|366|2024-02-29 00:00:00|2024-01-31 10:00:00
SELECT date '2024-01-31' - time '01:00', timestamp '2024-01-31' + time '01:00', interval '2 h' + time '23:00', interval '2 h' - time '01:00', interval '26 h'::time => 2024-01-30 23:00:00|2024-01-31 01:00:00|01:00:00|01:00:00|02:00:00
SELECT timestamp '2024-03-01' - timestamp '2024-02-27 12:00', timestamp '2024-03-01' - '1 day'::interval, timestamptz '2024-03-01' - date '2024-01-01' => 2 days 12:00:00|2024-02-29 00:00:00|60 days
SELECT interval '1 mon 1 day' * 1.5, interval '1 mon' / 7, 3 * interval '20 min', -interval '1 mon -1 day', interval '3 mons' * (1 / 3.0) => 1 mon 16 days 12:00:00|4 days 06:51:25.6896|01:00:00|-1 mons +1 day|1 mon
SELECT date 'infinity' + 1, timestamp 'infinity' - interval '1 day', timestamp '2024-01-01' - interval 'infinity', timestamp 'infinity' - timestamp '2024-01-01' => infinity|infinity|-infinity|infinity
SELECT interval 'infinity' * -2, interval 'infinity' + interval '1 day', interval '1 day' / 'infinity'::float8, isfinite(date 'infinity'), isfinite(interval '1 day') => -infinity|infinity|00:00:00|f|t
SELECT date '3000000-01-01' > timestamp '2024-01-01', date '3000000-01-01' < timestamp 'infinity', date 'infinity' = timestamp 'infinity' => t|t|t
SELECT time '10:00' * 3, 0.5 * time '10:00', time '10:00' / 4 => 30:00:00|05:00:00|02:30:00
SELECT date 'infinity' - date '2024-01-01' => error 22008
SELECT timestamp 'infinity' - timestamp 'infinity' => error 22008
SELECT interval 'infinity' * 0 => error 22008
SELECT interval '1 day' / 0 => error 22012
SELECT interval '2000000000 days' * 2 => error 22008
SELECT timestamp '2024-01-01' + interval '300000 years' => error 22008
SELECT date '5874897-12-31' + 1 => error 22008
SELECT time '10:00' + interval 'infinity' => error 22008
SELECT (date '2024-01-01', date '2024-01-10') OVERLAPS (date '2024-01-10', date '2024-01-20'), (timestamp '2024-01-10', timestamp '2024-01-01') OVERLAPS (timestamp '2024-01-09', interval '1 day') => f|t
SELECT (time '10:00', time '10:00') OVERLAPS (time '10:00', time '11:00'), (time '10:00', time '12:00') OVERLAPS (time '11:00', NULL::time), (time '10:00', NULL::time) OVERLAPS (time '11:00', time '12:00') => t|t|NULL

## Fields
CREATE TABLE f (n int, name text) => ok
INSERT INTO f VALUES (1, 'millennium'), (2, 'century'), (3, 'decade'), (4, 'year'), (5, 'quarter'), (6, 'month'), (7, 'week'), (8, 'day'), (9, 'hour'), (10, 'minute'), (11, 'second'), (12, 'milliseconds'), (13, 'microseconds'), (14, 'epoch') => ok 14
SELECT date_part(name, timestamp '2021-01-03 14:15:16.789'), date_part(name, timestamp '0101-12-31 BC'), date_part(name, timestamp '-infinity') FROM f ORDER BY n => 3|-1|-Infinity; 21|-2|-Infinity; 202|-10|-Infinity; 2021|-101|-Infinity; 1|4|NULL; 1|12|NULL; 53|1|NULL; 3|31|NULL; 14|0|NULL; 15|0|NULL; 16.789|0|NULL; 16789|0|NULL; 16789000|0|NULL; 1609683316.789|-65291443200|-Infinity
SELECT date_part(name, interval '1234 years 7 mons 15 days 26:15:16.789'), date_part(name, interval '-14 mons -1 s'), date_part(name, interval 'infinity') FROM f ORDER BY n => 1|0|Infinity; 12|0|Infinity; 123|0|Infinity; 1234|-1|Infinity; 3|-1|NULL; 7|-2|NULL; 2|0|NULL; 15|0|Infinity; 26|0|Infinity; 15|0|NULL; 16.789|-1|NULL; 16789|-1000|NULL; 16789000|-1000000|NULL; 38961612916.789|-36741601|Infinity
SELECT extract(second FROM timestamp '2021-01-03 14:15:16.5'), extract(ms FROM time '14:15:16.5'), extract(epoch FROM date '2021-01-03'), extract(epoch FROM interval '1 year'), extract(epoch FROM timetz '01:00+02') => 16.500000|16500.000|1609632000|31557600.000000|-3600.000000
SELECT extract(isoyear FROM date '2021-01-03'), extract(dow FROM date '2021-01-03'), extract(isodow FROM date '2021-01-03'), extract(doy FROM date '2020-12-31'), extract(julian FROM date '2021-01-03'), extract(julian FROM timestamp '2021-01-03 08:00') => 2020|0|7|366|2459218|2459218.33333333333333333333
SELECT extract(timezone FROM timetz '01:00-03:30'), extract(timezone_hour FROM timetz '01:00-03:30'), extract(timezone_minute FROM timetz '01:00-03:30'), extract(year FROM date 'infinity') => -12600|-3|-30|Infinity
SELECT extract(year FROM now()), date_part('year', now()), date_trunc('day', current_date) => @types extract numeric, date_part float8, date_trunc timestamptz
SELECT extract(day FROM time '10:00') => error 0A000
SELECT extract(timezone FROM timestamp '2021-01-03') => error 0A000
SELECT extract(moon FROM date '2021-01-03') => error 22023
SELECT date_trunc(name, timestamp '2000-08-17 14:15:16.789123'), date_trunc(name, timestamp '0155-08-17 10:00 BC') FROM f WHERE n < 14 ORDER BY n => 1001-01-01 00:00:00|1000-01-01 00:00:00 BC; 1901-01-01 00:00:00|0200-01-01 00:00:00 BC; 2000-01-01 00:00:00|0161-01-01 00:00:00 BC; 2000-01-01 00:00:00|0155-01-01 00:00:00 BC; 2000-07-01 00:00:00|0155-07-01 00:00:00 BC; 2000-08-01 00:00:00|0155-08-01 00:00:00 BC; 2000-08-14 00:00:00|0155-08-17 00:00:00 BC; 2000-08-17 00:00:00|0155-08-17 00:00:00 BC; 2000-08-17 14:00:00|0155-08-17 10:00:00 BC; 2000-08-17 14:15:00|0155-08-17 10:00:00 BC; 2000-08-17 14:15:16|0155-08-17 10:00:00 BC; 2000-08-17 14:15:16.789|0155-08-17 10:00:00 BC; 2000-08-17 14:15:16.789123|0155-08-17 10:00:00 BC
SELECT date_trunc(name, interval '1234 years 7 mons 15 days 26:15:16.789123') FROM f WHERE n < 14 AND n <> 7 ORDER BY n => 1000 years; 1200 years; 1230 years; 1234 years; 1234 years 6 mons; 1234 years 7 mons; 1234 years 7 mons 15 days; 1234 years 7 mons 15 days 26:00:00; 1234 years 7 mons 15 days 26:15:00; 1234 years 7 mons 15 days 26:15:16; 1234 years 7 mons 15 days 26:15:16.789; 1234 years 7 mons 15 days 26:15:16.789123
SELECT date_trunc('week', interval '9 days') => error 0A000
SELECT date_bin('15 min', timestamp '2024-01-01 10:44', timestamp '2001-01-01 00:02'), date_bin('1 day', timestamptz '1960-01-01 10:44Z', timestamptz '2001-01-01 12:00Z') => 2024-01-01 10:32:00|1959-12-31 12:00:00+00
SELECT date_bin('1 month', timestamp '2024-01-01', timestamp '2001-01-01') => error 0A000
SELECT date_bin('0', timestamp '2024-01-01', timestamp '2001-01-01') => error 22008

## Building values
SELECT make_date(2024, 2, 29), make_date(-44, 3, 15), make_time(23, 59, 59.5), make_timestamp(2024, 2, 29, 24, 0, 0), make_timestamptz(2024, 7, 1, 12, 0, 0, 'Europe/Berlin'), make_timestamptz(2024, 7, 1, 12, 0, 0, '+02') => 2024-02-29|0044-03-15 BC|23:59:59.5|2024-03-01 00:00:00|2024-07-01 10:00:00+00|2024-07-01 10:00:00+00
SELECT make_date(2023, 2, 29) => error 22008
SELECT make_date(0, 1, 1) => error 22008
SELECT make_time(10, 60, 0) => error 22008
SELECT make_interval(), make_interval(1, 2, 3, 4, 5, 6, 7.5), make_interval(days=>3, mins:=-5), make_interval(1, secs=>0.5) => 00:00:00|1 year 2 mons 25 days 05:06:07.5|3 days -00:05:00|1 year 00:00:00.5
SELECT make_interval(days=>1, days=>2) => error 42601
SELECT make_interval(years=>200000000) => error 22008
SELECT to_timestamp(0), to_timestamp(1700000000.25), to_timestamp('-infinity'::float8), timestamptz(date '2024-01-01', time '10:00') => 1970-01-01 00:00:00+00|2023-11-14 22:13:20.25+00|-infinity|2024-01-01 10:00:00+00
SELECT to_timestamp('NaN'::float8) => error 22008
SELECT age(timestamp '2024-03-01', timestamp '1990-08-31 12:00'), age(date '1990-08-31', date '2024-03-01'), age(current_date), age(timestamp 'infinity', timestamp '2024-01-01') => 33 years 6 mons 12:00:00|-33 years -6 mons -1 days|00:00:00|infinity
SELECT justify_hours('50 hours'), justify_hours('1 day -1 hour'), justify_days('65 days'), justify_days('1 mon -5 days'), justify_interval('1 mon -1 sec'), justify_interval('-1 mon 800 hours') => 2 days 02:00:00|23:00:00|2 mons 5 days|25 days|29 days 23:59:59|3 days 08:00:00
SELECT statement_timestamp() >= transaction_timestamp(), clock_timestamp() >= statement_timestamp(), length(timeofday()) > 30 => t|t|t
SELECT avg(v), sum(v) FROM (VALUES (interval '1 mon'), (interval '2 days'), (interval '1 s')) t(v) => 10 days 16:00:00.333333|1 mon 2 days 00:00:01
SELECT * FROM generate_series(timestamp '2024-01-01', timestamp '2024-01-02', interval 'infinity') => error 22023

## to_char
SELECT to_char(timestamp '2024-03-01 15:04:05.678901', 'YYYY-MM-DD HH24:MI:SS.US HH12 HH AM a.m. MS FF1 FF4 SSSS') => 2024-03-01 15:04:05.678901 03 03 PM p.m. 678 6 6789 54245
SELECT to_char(timestamp '2024-03-01', 'Day DAY day Dy DY Month MONTH Mon mon FMMonth FMDay TMMonth RM rm FMRM') => Friday    FRIDAY    friday    Fri FRI March     MARCH     Mar mar March Friday March III  iii  III
SELECT to_char(timestamp '2021-01-03', 'Y,YYY YYY YY Y IYYY IYY IY I IW ID IDDD WW W D DDD Q CC J') => 2,021 021 21 1 2020 020 20 0 53 7 371 01 1 1 003 1 21 2459218
SELECT to_char(date '2024-03-02', 'DDth FMDDTH FMMM "of the year" YYYY\"  B.C.'), to_char(date '0044-03-15 BC', 'YYYY BC CC'), to_char(time '15:04', 'HH12:MI pm') => 02nd 2ND 3 of the year 2024"  A.D.|0044 BC -01|03:04 pm
SELECT to_char(interval '1 year 2 mons 3 days 40:05:06', 'YYYY MM DD HH24 HH12 MI SS DDD'), to_char(interval '-3 days -04:05:06', 'DD HH24:MI:SS'), to_char(timestamp 'infinity', 'YYYY'), to_char(now(), '') => 0001 02 03 40 04 05 06 423|-3 -04:-05:-06|NULL|NULL
SELECT to_char(interval '1 day', 'Day') => error 22007
SET TimeZone = 'America/St_Johns' => ok
SELECT to_char(timestamptz '2024-07-01 12:00Z', 'HH24:MI TZ tz OF FMOF TZH:TZM') => 09:30 NDT ndt -02:30 -2:30 -02:30

## to_date and to_timestamp
SELECT to_date('07 Mar 2022', 'DD Mon YYYY'), to_date('20220307', 'YYYYMMDD'), to_date('7.3.22', 'DD.MM.YY'), to_date('2022/3', 'YYYY-MM-DD'), to_date('2022 066', 'YYYY DDD') => 2022-03-07|2022-03-07|2022-03-07|2022-03-01|2022-03-07
SELECT to_date('2021-01-1', 'IYYY-IW-ID'), to_date('2459217', 'J'), to_date('44 III 15 BC', 'YYYY RM DD BC'), to_date('21 05', 'CC YY'), to_date('March 3rd, 2,022', 'Month DDth, Y,YYY') => 2021-01-04|2021-01-02|0044-03-15 BC|2005-01-01|2022-03-03
SELECT to_timestamp('2022-03-07 02:05:06.5 pm', 'YYYY-MM-DD HH12:MI:SS.MS am'), to_timestamp('2022-03-07 10:00 -03:30', 'YYYY-MM-DD HH24:MI TZH:TZM'), to_timestamp('2022-03-07 10:00 JST', 'YYYY-MM-DD HH24:MI TZ') => 2022-03-07 14:05:06.5+00|2022-03-07 13:30:00+00|2022-03-07 01:00:00+00
SELECT to_timestamp('2022-03-07T10:00:00.987654+02', 'YYYY-MM-DD"T"HH24:MI:SS.FF2OF'), to_timestamp('  2022   03', 'YYYY MM'), to_timestamp('2022-03-07 3600', 'YYYY-MM-DD SSSS') => 2022-03-07 08:00:00.99+00|2022-03-01 00:00:00+00|2022-03-07 01:00:00+00
SELECT to_date('2022-02-30', 'YYYY-MM-DD') => error 22008
SELECT to_date('2022-xx', 'YYYY-MM') => error 22007
SELECT to_date('2022 10', 'YYYY IW') => error 22007
SELECT to_date('03 Apr', 'MM Mon') => error 22007
SELECT to_timestamp('13:00', 'HH:MI') => error 22007
SELECT to_timestamp('2022  03', 'FXYYYY Mon') => error 22007
