# COPY FROM STDIN.

## The text format
CREATE TABLE t (n integer, s text) => ok
COPY t FROM STDIN <<< 1{t}a\tb\\c{n}2{t}\N{n}3{t}{n}4{t}\101\x42\q{n}5{t}a\{t}b\{n}c{n}6{t}\\N => ok 6
SELECT n, replace(s, chr(9), '<tab>') FROM t ORDER BY n => 1|a<tab>b\c; 2|NULL; 3|''; 4|ABq; 5|a<tab>b\nc; 6|\N
COPY t FROM STDIN <<< 7{t}a{r}{n}8{t}b{r}{n}\.{r}{n}ignored => ok 2
COPY t FROM STDIN <<< 9{t}a{r}10{t}b{r} => ok 2
COPY t FROM STDIN (DELIMITER '|', NULL 'nil', HEADER) <<< anything{n}11|nil{n} => ok 1
COPY t FROM STDIN <<< 12{n} => error 22P04
COPY t FROM STDIN <<< x{t}a{t}b{n} => error 22P04
COPY t FROM STDIN <<< 12{t}a{n}13{t}b{r}c{n} => error 22P04
COPY t FROM STDIN <<< 12{t}a{n}{n} => error 22P02
COPY t FROM STDIN <<< 2147483648{t}a{n} => error 22003
COPY t FROM STDIN <<< 12{t}\377{n} => error 22021
COPY t FROM STDIN <<< => ok
SELECT * FROM t WHERE n > 6 ORDER BY n => 7|a; 8|b; 9|a; 10|b; 11|NULL

## CSV
CREATE TABLE t (n integer, s text) => ok
COPY t FROM STDIN CSV <<< 1,"a,""b"""{n}2,{n}3,""{n}4,a"b,c"d{n}5,"a{n}\.{n}b"{n}"6", x => ok 6
COPY t FROM STDIN (FORMAT csv, QUOTE '''', ESCAPE '\') <<< 7,'a\'b\\c\d'{n}8,a\{n} => ok 2
COPY t FROM STDIN (FORMAT csv, HEADER match, FORCE_NULL (n), FORCE_NOT_NULL (s)) <<< n,"s"{n}9,{n} => ok 1
SELECT * FROM t ORDER BY n => 1|a,"b"; 2|NULL; 3|''; 4|ab,cd; 5|a\n\.\nb; 6|' x'; 7|a'b\c\d; 8|a\; 9|''
COPY t FROM STDIN CSV <<< 1,"open{n} => error 22P04
COPY t FROM STDIN (FORMAT csv, HEADER match) <<< s,n{n} => error 22P04
COPY t (s, n) FROM STDIN CSV <<< a,1{n}\.{n}b,2{n} => error 22P04
COPY t FROM STDIN CSV <<< 10,a{n}\.{n} => @varve ok 1
CREATE TABLE one (s text) => ok
COPY one FROM STDIN CSV <<< a{n}\.{n}z{n} => ok 3
SELECT * FROM one ORDER BY s COLLATE "C" => \.; a; z

## Values get their columns' types and modifiers
CREATE TYPE mood AS ENUM ('low', 'high') => ok
CREATE TABLE t (n smallint, d numeric(5, 2), f real, g double precision, c char(3), v varchar(2), day date, at timestamp(0), z timestamptz, b boolean, m mood, a integer[], r regclass) => ok
COPY t FROM STDIN CSV <<< 1,1.005,0.1,-0,a,ab  ,2024-02-29,2024-01-01 00:00:00.6,2024-01-01 00:00:00+02,yes,low,"{1,2}",t{n} +2 ,NaN,Infinity,1e3,,,infinity,epoch,2024-06-01,f,high,{},{n} => ok 2
COPY t FROM STDIN CSV <<< 3,-7,1,0.25,abc,,1969-12-31,1969-12-31 23:59:59,1969-12-31 23:59:59.25-11,,,,{n} => ok 1
SELECT * FROM t ORDER BY n => 1|1.01|0.1|-0|'a  '|ab|2024-02-29|2024-01-01 00:00:01|2023-12-31 22:00:00+00|t|low|{1,2}|t; 2|NaN|Infinity|1000|NULL|NULL|infinity|1970-01-01 00:00:00|2024-06-01 00:00:00+00|f|high|{}|NULL; 3|-7.00|1|0.25|abc|NULL|1969-12-31|1969-12-31 23:59:59|1970-01-01 10:59:59.25+00|NULL|NULL|NULL|NULL
COPY t (n) FROM STDIN <<< 32768 => error 22003
COPY t (n, d) FROM STDIN CSV <<< 4,1000 => error 22003
COPY t (n, d) FROM STDIN CSV <<< 4,999.995 => error 22003
COPY t (n, v) FROM STDIN CSV <<< 4,abc => error 22001
COPY t (n, day) FROM STDIN CSV <<< 4,2023-02-29 => error 22008
COPY t (n, m) FROM STDIN CSV <<< 4,other => error 22P02

## Column lists and defaults
CREATE TABLE t (id integer GENERATED ALWAYS AS IDENTITY, s text DEFAULT 'none', twice integer GENERATED ALWAYS AS (2 * id) STORED) => ok
COPY t (s) FROM STDIN <<< a{n}b{n} => ok 2
COPY t FROM STDIN (FORMAT csv, DEFAULT 'D') <<< D,c{n}70,D{n}80,"D"{n} => ok 3
SELECT * FROM t ORDER BY id => 1|a|2; 2|b|4; 3|c|6; 70|none|140; 80|D|160
COPY t (twice) FROM STDIN <<< 1 => error 42P10
COPY t (s, s) FROM STDIN <<< 1 => error 42701
COPY t (other) FROM STDIN <<< 1 => error 42703
COPY absent FROM STDIN <<< 1 => error 42P01
CREATE TABLE plain (n integer, s text) => ok
COPY plain FROM STDIN (FORMAT csv, DEFAULT 'D') <<< 1,D{n}2,b{n} => @varve ok 2
SELECT * FROM plain ORDER BY n => @varve 1|NULL; 2|b
CREATE SEQUENCE counter => ok
COPY counter FROM STDIN <<< 1 => error 42809
CREATE TABLE nothing () => ok
COPY nothing FROM STDIN <<< {n}{n} => ok 2
COPY nothing FROM STDIN <<< a{n} => error 22P04

## WHERE sees the columns' types
CREATE TABLE t (n integer, client inet) => ok
CREATE FUNCTION even(x integer) RETURNS boolean LANGUAGE sql IMMUTABLE AS 'SELECT x % 2 = 0' => ok
COPY t FROM STDIN CSV WHERE even(n) AND t.client << '10.0.0.0/8' <<< 1,10.0.0.1{n}2,10.0.0.2{n}4,11.0.0.1{n}6,{n}8,10.9.9.9{n} => ok 2
COPY t FROM STDIN CSV WHERE false <<< 1,{n} => ok
COPY t FROM STDIN CSV WHERE 1 / n > 0 <<< 1,{n}0,{n} => error 22012
COPY t FROM STDIN CSV WHERE n <<< 1,{n} => error 42804
COPY t FROM STDIN CSV WHERE count(*) > 0 <<< 1,{n} => error 42803
COPY t FROM STDIN CSV WHERE other > 0 <<< 1,{n} => error 42703
SELECT * FROM t ORDER BY n => 2|10.0.0.2; 8|10.9.9.9
CREATE TABLE numbered (n integer) => ok
CREATE SEQUENCE turn => ok
COPY numbered FROM STDIN WHERE nextval('turn') <> 2 <<< 1{n}2{n}3{n} => ok 2
SELECT n FROM numbered ORDER BY n => 1; 3

## All rows share one snapshot and one firing of the statement triggers
CREATE TABLE t (n integer, seen bigint) => ok
CREATE FUNCTION total() RETURNS bigint LANGUAGE sql STABLE AS 'SELECT count(*) FROM t' => ok
ALTER TABLE t ALTER seen SET DEFAULT total() => ok
CREATE TABLE log (id serial, entry text) => ok
CREATE FUNCTION early() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO log (entry) VALUES ('before'); RETURN NULL; END $$ => ok
CREATE FUNCTION late() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO log (entry) SELECT 'after ' || count(*) FROM added; RETURN NULL; END $$ => ok
CREATE TRIGGER early BEFORE INSERT ON t EXECUTE FUNCTION early() => ok
CREATE TRIGGER late AFTER INSERT ON t REFERENCING NEW TABLE AS added EXECUTE FUNCTION late() => ok
COPY t (n) FROM STDIN <<< 1{n}2{n}3{n} => ok 3
COPY t (n) FROM STDIN <<< => ok
COPY t (n) FROM STDIN <<< 4{n}x{n} => error 22P02
SELECT * FROM t ORDER BY n => 1|0; 2|0; 3|0
SELECT entry FROM log ORDER BY id => before; after 3; before; after 0

## Constraints
CREATE TABLE t (id integer PRIMARY KEY, up integer REFERENCES t, n integer NOT NULL CHECK (n > 0)) => ok
COPY t FROM STDIN CSV <<< 1,2,1{n}2,,1{n} => ok 2
COPY t FROM STDIN CSV <<< 3,9,1{n} => error 23503
COPY t FROM STDIN CSV <<< 3,,1{n}3,,1{n} => error 23505
COPY t FROM STDIN CSV <<< 3,,1{n}4,,{n} => error 23502
COPY t FROM STDIN (FORMAT csv, ON_ERROR ignore) <<< 3,,1{n}4,,0{n} => error 23514
SELECT id FROM t ORDER BY id => 1; 2

## A view with a trigger takes the rows
CREATE TABLE t (n integer, s text) => ok
CREATE VIEW v AS SELECT n + 1 AS next, s FROM t => ok
CREATE FUNCTION put() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.next = 0 THEN RETURN NULL; END IF; INSERT INTO t VALUES (NEW.next - 1, NEW.s); RETURN NEW; END $$ => ok
CREATE TRIGGER put INSTEAD OF INSERT ON v FOR EACH ROW EXECUTE FUNCTION put() => ok
COPY v FROM STDIN CSV <<< 2,a{n}0,b{n} => ok 2
COPY v (next) FROM STDIN WHERE next > 4 <<< 4{n}5{n} => ok 1
SELECT * FROM t ORDER BY n => 1|a; 4|NULL
COPY v FROM STDIN (FORMAT csv, DEFAULT 'D') <<< 3,D{n} => @varve ok 1
SELECT s FROM t WHERE n = 2 => @varve NULL

## Privileges and read-only transactions
CREATE TABLE t (n integer, s text) => ok
CREATE ROLE copy_loader => ok
GRANT INSERT (n) ON t TO copy_loader => ok
SET ROLE copy_loader => ok
COPY t (n) FROM STDIN <<< 1 => ok 1
COPY t FROM STDIN <<< => error 42501
RESET ROLE => ok
DROP OWNED BY copy_loader => ok
DROP ROLE copy_loader => ok
CREATE TEMP TABLE scratch (n integer) => ok
BEGIN READ ONLY => ok
COPY scratch FROM STDIN <<< 1 => ok 1
COPY t FROM STDIN <<< => error 25006
ROLLBACK => ok

## ON_ERROR skips the rows whose values do not fit their types
CREATE DOMAIN positive AS integer NOT NULL CHECK (VALUE > 0) => ok
CREATE TABLE t (n integer, v varchar(2), p positive, a positive[]) => ok
COPY t FROM STDIN (FORMAT csv, ON_ERROR ignore) <<< 1,a,1,{1}{n}x,a,1,{n}3,abc,1,{n}4,a,0,{n}5,a,,{n}6,,1,{n}7,a,1,{0}{n}3000000000,a,1,{n}x{n} => ok 2
COPY t FROM STDIN (FORMAT csv, ON_ERROR ignore, REJECT_LIMIT 2, LOG_VERBOSITY verbose) <<< x,,1,{n}8,,1,{n}x,,1,{n} => ok 1
COPY t FROM STDIN (FORMAT csv, ON_ERROR ignore, REJECT_LIMIT '1', LOG_VERBOSITY silent) <<< x,,1,{n}9,,1,{n}9,abc,1,{n} => error 22P02
COPY t FROM STDIN (FORMAT csv, ON_ERROR stop) <<< x,,1,{n} => error 22P02
COPY t FROM STDIN (FORMAT csv, ON_ERROR ignore) <<< 9{n} => error 22P04
COPY t FROM STDIN (FORMAT csv, ON_ERROR ignore) <<< x,,1,,{n} => error 22P04
COPY t FROM STDIN (ON_ERROR ignore) <<< 9{t}\377{t}1{t}\N{n} => error 22021
SELECT * FROM t ORDER BY n => 1|a|1|{1}; 6|NULL|1|NULL; 8|NULL|1|NULL
COPY t FROM STDIN (ON_ERROR other) <<< => error 22023
COPY t FROM STDIN (FORMAT binary, ON_ERROR ignore) <<< => error 42601
COPY t FROM STDIN (REJECT_LIMIT 1) <<< => error 22023
COPY t FROM STDIN (ON_ERROR ignore, REJECT_LIMIT 0) <<< => error 22023
COPY t FROM STDIN (LOG_VERBOSITY loud) <<< => error 22023

## Progress
CREATE TABLE t (n integer) => ok
CREATE TABLE log (entry text) => ok
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO log SELECT concat_ws(' ', relid::regclass, command, type, bytes_processed, bytes_total, tuples_processed, tuples_excluded, tuples_skipped, datname = current_database()) FROM pg_stat_progress_copy WHERE pid = pg_backend_pid(); RETURN NULL; END $$ => ok
CREATE TRIGGER note AFTER INSERT ON t EXECUTE FUNCTION note() => ok
COPY t FROM STDIN (ON_ERROR ignore) WHERE n > 2 <<< 1{n}2{n}x{n}3{n}4{n}5{n} => ok 3
SELECT * FROM log => t COPY FROM PIPE 12 0 3 2 1 t
SELECT * FROM pg_stat_progress_copy => @types pid int4, datid oid, datname name, relid oid, command text, type text, bytes_processed int8, bytes_total int8, tuples_processed int8, tuples_excluded int8, tuples_skipped int8
SELECT count(*) FROM pg_stat_progress_copy => 0

## COPY waits for a change of its table
CREATE TABLE t (n integer) => ok
BEGIN => ok
ALTER TABLE t ADD s text => ok
b: COPY t FROM STDIN CSV <<< 1,a{n} => @blocks
COMMIT => ok
b: ... => ok 1
SELECT * FROM t => 1|a
