## Relations, columns, constraints and their dependencies
CREATE SCHEMA s => ok
CREATE TYPE s.mood AS ENUM ('low', 'high') => ok
CREATE TYPE s.pair AS (a int, b varchar(3)) => ok
CREATE DOMAIN s.price AS numeric(8, 2) NOT NULL DEFAULT 1 CHECK (VALUE > 0) => ok
CREATE TABLE s.p (id serial PRIMARY KEY, gone int, code varchar UNIQUE, m s.mood, cost s.price, tags text[], at timestamp(3), span interval day to second(2), c char(2), bits bit(4)) => ok
ALTER TABLE s.p DROP COLUMN gone => ok
CREATE TABLE s.c (id bigint GENERATED ALWAYS AS IDENTITY (START 5), p int NOT NULL REFERENCES s.p ON DELETE CASCADE DEFERRABLE, n real CHECK (n > p), twice int GENERATED ALWAYS AS (p * 2) STORED, PRIMARY KEY (p, id)) => ok
CREATE INDEX c_n ON s.c (n DESC, (p + 1)) INCLUDE (id) WHERE n > 0 => ok
CREATE VIEW s.v WITH (security_barrier = true) AS SELECT id, code, id + 1 AS next FROM s.p => ok
CREATE VIEW s.total AS SELECT count(*) FROM s.c => ok
CREATE MATERIALIZED VIEW s.mv AS SELECT id FROM s.v WITH NO DATA => ok
COMMENT ON TABLE s.p IS 'table' => ok
COMMENT ON COLUMN s.p.code IS 'column' => ok
COMMENT ON CONSTRAINT c_p_fkey ON s.c IS 'key' => ok
COMMENT ON INDEX s.c_n IS 'index' => ok
COMMENT ON TYPE s.mood IS 'type' => ok
# Not under COLUMNS, SEGMENTS: the options name the engine.
SELECT relname, relkind, relnatts, relchecks, relhasindex, relhasrules, relhastriggers, relispopulated, relreplident, relpersistence, relam, reloptions, reltype::regtype FROM pg_class WHERE relnamespace = 's'::regnamespace ORDER BY 1 => c|r|4|1|t|f|t|t|d|p|2|NULL|s.c; c_id_seq|S|3|0|f|f|f|t|n|p|0|NULL|-; c_n|i|3|0|f|f|f|t|n|p|403|NULL|-; c_pkey|i|2|0|f|f|f|t|n|p|403|NULL|-; mv|m|1|0|f|t|f|f|d|p|2|NULL|s.mv; p|r|10|0|t|f|t|t|d|p|2|NULL|s.p; p_code_key|i|1|0|f|f|f|t|n|p|403|NULL|-; p_id_seq|S|3|0|f|f|f|t|n|p|0|NULL|-; p_pkey|i|1|0|f|f|f|t|n|p|403|NULL|-; pair|c|2|0|f|f|f|t|n|p|0|NULL|s.pair; total|v|1|0|f|t|f|t|n|p|0|NULL|s.total; v|v|3|0|f|t|f|t|n|p|0|{security_barrier=true}|s.v
SELECT attnum, attname, format_type(atttypid, atttypmod), attnotnull, atthasdef, attisdropped, attndims, attcollation FROM pg_attribute WHERE attrelid = 's.p'::regclass AND attnum > 0 ORDER BY 1 => 1|id|integer|t|t|f|0|0; 2|........pg.dropped.2........|-|f|f|t|0|0; 3|code|character varying|f|f|f|0|100; 4|m|s.mood|f|f|f|0|0; 5|cost|s.price|f|f|f|0|0; 6|tags|text[]|f|f|f|1|100; 7|at|timestamp(3) without time zone|f|f|f|0|0; 8|span|interval day to second(2)|f|f|f|0|0; 9|c|character(2)|f|f|f|0|100; 10|bits|bit(4)|f|f|f|0|0
SELECT attname, attlen, atttypmod, attbyval, attalign, attstorage, attidentity, attgenerated FROM pg_attribute WHERE attrelid IN ('s.c'::regclass, 's.pair'::regclass, 's.v'::regclass) AND attnum > 0 ORDER BY attrelid::regclass::text, attnum => id|8|-1|t|d|p|a|''; p|4|-1|t|i|p|''|''; n|4|-1|t|i|p|''|''; twice|4|-1|t|i|p|''|s; a|4|-1|t|i|p|''|''; b|-1|7|f|i|x|''|''; id|4|-1|t|i|p|''|''; code|-1|-1|f|i|x|''|''; next|4|-1|t|i|p|''|''
SELECT conname, contype, conrelid::regclass, contypid::regtype, conindid::regclass, confrelid::regclass, conkey, confkey, confdeltype, confmatchtype, condeferrable, connoinherit FROM pg_constraint WHERE connamespace = 's'::regnamespace ORDER BY 1 => c_check|c|s.c|-|-|-|{3,2}|NULL|' '|' '|f|f; c_id_not_null|n|s.c|-|-|-|{1}|NULL|' '|' '|f|f; c_p_fkey|f|s.c|-|s.p_pkey|s.p|{2}|{1}|c|s|t|t; c_p_not_null|n|s.c|-|-|-|{2}|NULL|' '|' '|f|f; c_pkey|p|s.c|-|s.c_pkey|-|{2,1}|NULL|' '|' '|f|t; p_code_key|u|s.p|-|s.p_code_key|-|{3}|NULL|' '|' '|f|t; p_id_not_null|n|s.p|-|-|-|{1}|NULL|' '|' '|f|f; p_pkey|p|s.p|-|s.p_pkey|-|{1}|NULL|' '|' '|f|t; price_check|c|-|s.price|-|-|NULL|NULL|' '|' '|f|f; price_not_null|n|-|s.price|-|-|NULL|NULL|' '|' '|f|f
SELECT indexrelid::regclass, indnatts, indnkeyatts, indisunique, indisprimary, indkey, indoption, indcollation, indkey[0], indexprs IS NULL, indpred IS NULL FROM pg_index WHERE indrelid IN ('s.p'::regclass, 's.c'::regclass) ORDER BY indexrelid::regclass::text => s.c_n|3|2|f|f|3 0 1|3 0|0 0|3|f|f; s.c_pkey|2|2|t|t|2 1|0 0|0 0|2|t|t; s.p_code_key|1|1|t|f|3|0|100|3|t|t; s.p_pkey|1|1|t|t|1|0|0|1|t|t
SELECT opcname FROM pg_index JOIN pg_opclass o ON o.oid = indclass[0] WHERE indexrelid IN ('s.p_code_key'::regclass, 's.c_n'::regclass) ORDER BY 1 => float4_ops; text_ops
SELECT typname, typtype, typcategory, typlen, typrelid::regclass, typelem::regtype, typarray::regtype, typbasetype::regtype, typtypmod, typnotnull, typinput FROM pg_type WHERE typnamespace = 's'::regnamespace ORDER BY 1 => _c|b|A|-1|-|s.c|-|-|-1|f|array_in; _mood|b|A|-1|-|s.mood|-|-|-1|f|array_in; _mv|b|A|-1|-|s.mv|-|-|-1|f|array_in; _p|b|A|-1|-|s.p|-|-|-1|f|array_in; _pair|b|A|-1|-|s.pair|-|-|-1|f|array_in; _price|b|A|-1|-|s.price|-|-|-1|f|array_in; _total|b|A|-1|-|s.total|-|-|-1|f|array_in; _v|b|A|-1|-|s.v|-|-|-1|f|array_in; c|c|C|-1|s.c|-|s.c[]|-|-1|f|record_in; mood|e|E|4|-|-|s.mood[]|-|-1|f|enum_in; mv|c|C|-1|s.mv|-|s.mv[]|-|-1|f|record_in; p|c|C|-1|s.p|-|s.p[]|-|-1|f|record_in; pair|c|C|-1|s.pair|-|s.pair[]|-|-1|f|record_in; price|d|N|-1|-|-|s.price[]|numeric|524294|t|domain_in; total|c|C|-1|s.total|-|s.total[]|-|-1|f|record_in; v|c|C|-1|s.v|-|s.v[]|-|-1|f|record_in
SELECT enumlabel, enumsortorder FROM pg_enum WHERE enumtypid = 's.mood'::regtype ORDER BY 2 => low|1; high|2
# Not under COPIES: the schema public of a copy has a new identifier
SELECT classoid::regclass, objsubid, description FROM pg_description WHERE objoid >= 16384 ORDER BY 3 => pg_class|3|column; pg_class|0|index; pg_constraint|0|key; pg_class|0|table; pg_type|0|type
SELECT obj_description('s.p'::regclass), obj_description('s.p'::regclass, 'pg_type'), col_description('s.p'::regclass, 3), obj_description(oid, 'pg_constraint') FROM pg_constraint WHERE conname = 'c_p_fkey' => table|NULL|column|key
SELECT classid::regclass::text, refobjsubid, deptype FROM pg_depend WHERE refobjid = 's.p'::regclass AND classid <> 'pg_trigger'::regclass AND (classid, deptype) <> ('pg_class'::regclass, 'i') ORDER BY 1, 2, 3 => pg_attrdef|1|a; pg_class|1|a; pg_constraint|1|a; pg_constraint|1|a; pg_constraint|1|n; pg_constraint|3|a; pg_rewrite|1|n; pg_rewrite|3|n; pg_type|0|i
SELECT objid::regclass::text, refobjid::regclass, refobjsubid, deptype FROM pg_depend JOIN pg_sequence ON seqrelid = objid WHERE refclassid = 'pg_class'::regclass ORDER BY 1 => s.c_id_seq|s.c|1|i; s.p_id_seq|s.p|1|a
SELECT ev_class::regclass::text, rulename, ev_type, is_instead FROM pg_rewrite WHERE ev_class >= 16384 ORDER BY 1 => s.mv|_RETURN|1|t; s.total|_RETURN|1|t; s.v|_RETURN|1|t
SELECT tablename, hasindexes, hastriggers FROM pg_tables WHERE schemaname = 's' ORDER BY 1 => c|t|t; p|t|t
SELECT matviewname, ispopulated FROM pg_matviews => mv|f
SELECT sequencename, data_type, start_value, last_value FROM pg_sequences ORDER BY 1 => c_id_seq|bigint|5|NULL; p_id_seq|integer|1|NULL
SELECT tablename, indexname FROM pg_indexes WHERE schemaname = 's' ORDER BY 2 => c|c_n; c|c_pkey; p|p_code_key; p|p_pkey
SELECT relname FROM pg_stat_user_tables ORDER BY 1 => c; mv; p
SELECT table_name, table_type, is_insertable_into FROM information_schema.tables WHERE table_schema = 's' ORDER BY 1 => c|BASE TABLE|YES; p|BASE TABLE|YES; total|VIEW|NO; v|VIEW|YES
SELECT column_name, ordinal_position, is_nullable, data_type, character_maximum_length, character_octet_length, numeric_precision, numeric_precision_radix, numeric_scale, datetime_precision, interval_type, domain_name, udt_schema, udt_name FROM information_schema.columns WHERE table_name = 'p' ORDER BY 2 => id|1|NO|integer|NULL|NULL|32|2|0|NULL|NULL|NULL|pg_catalog|int4; code|3|YES|character varying|NULL|1073741824|NULL|NULL|NULL|NULL|NULL|NULL|pg_catalog|varchar; m|4|YES|USER-DEFINED|NULL|NULL|NULL|NULL|NULL|NULL|NULL|NULL|s|mood; cost|5|NO|numeric|NULL|NULL|8|10|2|NULL|NULL|price|pg_catalog|numeric; tags|6|YES|ARRAY|NULL|NULL|NULL|NULL|NULL|NULL|NULL|NULL|pg_catalog|_text; at|7|YES|timestamp without time zone|NULL|NULL|NULL|NULL|NULL|3|NULL|NULL|pg_catalog|timestamp; span|8|YES|interval|NULL|NULL|NULL|NULL|NULL|2|DAY TO SECOND(2)|NULL|pg_catalog|interval; c|9|YES|character|2|8|NULL|NULL|NULL|NULL|NULL|NULL|pg_catalog|bpchar; bits|10|YES|bit|4|NULL|NULL|NULL|NULL|NULL|NULL|NULL|pg_catalog|bit
SELECT table_name, column_name, is_identity, identity_generation, identity_start, identity_cycle, is_generated, is_updatable FROM information_schema.columns WHERE table_schema = 's' AND table_name <> 'p' ORDER BY 1, ordinal_position => c|id|YES|ALWAYS|5|NO|NEVER|YES; c|p|NO|NULL|NULL|NO|NEVER|YES; c|n|NO|NULL|NULL|NO|NEVER|YES; c|twice|NO|NULL|NULL|NO|ALWAYS|YES; total|count|NO|NULL|NULL|NO|NEVER|NO; v|id|NO|NULL|NULL|NO|NEVER|YES; v|code|NO|NULL|NULL|NO|NEVER|YES; v|next|NO|NULL|NULL|NO|NEVER|NO
SELECT table_name, check_option, is_updatable, is_insertable_into, is_trigger_updatable FROM information_schema.views WHERE table_schema = 's' ORDER BY 1 => total|NONE|NO|NO|NO; v|NONE|YES|YES|NO
SELECT table_name, constraint_name, constraint_type, is_deferrable, enforced, nulls_distinct FROM information_schema.table_constraints WHERE table_schema = 's' ORDER BY 2 => c|c_check|CHECK|NO|YES|NULL; c|c_id_not_null|CHECK|NO|YES|NULL; c|c_p_fkey|FOREIGN KEY|YES|YES|NULL; c|c_p_not_null|CHECK|NO|YES|NULL; c|c_pkey|PRIMARY KEY|NO|YES|NULL; p|p_code_key|UNIQUE|NO|YES|YES; p|p_id_not_null|CHECK|NO|YES|NULL; p|p_pkey|PRIMARY KEY|NO|YES|NULL
SELECT constraint_name, column_name, ordinal_position, position_in_unique_constraint FROM information_schema.key_column_usage WHERE table_schema = 's' ORDER BY 1, 3 => c_p_fkey|p|1|1; c_pkey|p|1|NULL; c_pkey|id|2|NULL; p_code_key|code|1|NULL; p_pkey|id|1|NULL
SELECT constraint_name, unique_constraint_name, match_option, update_rule, delete_rule FROM information_schema.referential_constraints => c_p_fkey|p_pkey|NONE|NO ACTION|CASCADE
SELECT constraint_name, table_name, column_name FROM information_schema.constraint_column_usage WHERE table_schema = 's' ORDER BY 1, 3 => c_check|c|n; c_check|c|p; c_id_not_null|c|id; c_p_fkey|p|id; c_p_not_null|c|p; c_pkey|c|id; c_pkey|c|p; p_code_key|p|code; p_id_not_null|p|id; p_pkey|p|id
SELECT constraint_name, table_name FROM information_schema.constraint_table_usage WHERE table_schema = 's' ORDER BY 1 => c_p_fkey|p; c_pkey|c; p_code_key|p; p_pkey|p
SELECT constraint_name, check_clause FROM information_schema.check_constraints WHERE constraint_schema = 's' AND constraint_name LIKE '%null' ORDER BY 1 => c_id_not_null|id IS NOT NULL; c_p_not_null|p IS NOT NULL; p_id_not_null|id IS NOT NULL; price_not_null|VALUE IS NOT NULL
SELECT domain_name, data_type, numeric_precision, numeric_scale, udt_name FROM information_schema.domains WHERE domain_schema = 's' => price|numeric|8|2|numeric
SELECT constraint_name FROM information_schema.domain_constraints WHERE domain_schema = 's' ORDER BY 1 => price_check; price_not_null
SELECT attribute_name, data_type, character_maximum_length, attribute_udt_name FROM information_schema.attributes WHERE udt_schema = 's' ORDER BY 1 => a|integer|NULL|int4; b|character varying|3|varchar
SELECT object_name, collection_type_identifier, data_type, dtd_identifier FROM information_schema.element_types WHERE object_schema = 's' => p|6|text|a6
SELECT sequence_name, data_type, numeric_precision, maximum_value FROM information_schema.sequences => p_id_seq|integer|32|2147483647
SELECT view_name, table_name FROM information_schema.view_table_usage WHERE view_schema = 's' ORDER BY 1 => total|c; v|p
SELECT view_name, column_name FROM information_schema.view_column_usage WHERE view_schema = 's' ORDER BY 1, 2 => v|code; v|id

## The catalog describes itself
SELECT 'pg_class'::regclass::oid, 1249::regclass, 'information_schema.tables'::regclass, pg_table_is_visible('information_schema.tables'::regclass) => 1259|pg_attribute|information_schema.tables|f
SELECT tableoid, tableoid::regclass, relkind, relnatts FROM pg_class WHERE relname = 'pg_namespace' => 1259|pg_class|r|4
SELECT * FROM pg_namespace WHERE false => @types oid oid, nspname name, nspowner oid, nspacl _aclitem
SELECT * FROM pg_index WHERE false => @types indexrelid oid, indrelid oid, indnatts int2, indnkeyatts int2, indisunique bool, indnullsnotdistinct bool, indisprimary bool, indisexclusion bool, indimmediate bool, indisclustered bool, indisvalid bool, indcheckxmin bool, indisready bool, indislive bool, indisreplident bool, indkey int2vector, indcollation oidvector, indclass oidvector, indoption int2vector, indexprs pg_node_tree, indpred pg_node_tree
SELECT * FROM information_schema.key_column_usage WHERE false => @types constraint_catalog name, constraint_schema name, constraint_name name, table_catalog name, table_schema name, table_name name, column_name name, ordinal_position int4, position_in_unique_constraint int4
SELECT attname, atttypid::regtype, attnotnull FROM pg_attribute WHERE attrelid = 'pg_attrdef'::regclass AND attnum > 0 ORDER BY attnum => oid|oid|t; adrelid|oid|t; adnum|smallint|t; adbin|pg_node_tree|t
SELECT typname, typlen, typbyval, typtype, typcategory, typalign, typstorage, typarray, typelem, typcollation, typinput, typreceive FROM pg_type WHERE oid IN (16, 17, 20, 25, 26, 114, 1007, 1015, 1042, 1043, 1184, 1186, 1700, 2205, 2950, 3802) ORDER BY oid => bool|1|t|b|B|c|p|1000|0|0|boolin|boolrecv; bytea|-1|f|b|U|i|x|1001|0|0|byteain|bytearecv; int8|8|t|b|N|d|p|1016|0|0|int8in|int8recv; text|-1|f|b|S|i|x|1009|0|100|textin|textrecv; oid|4|t|b|N|i|p|1028|0|0|oidin|oidrecv; json|-1|f|b|U|i|x|199|0|0|json_in|json_recv; _int4|-1|f|b|A|i|x|0|23|0|array_in|array_recv; _varchar|-1|f|b|A|i|x|0|1043|100|array_in|array_recv; bpchar|-1|f|b|S|i|x|1014|0|100|bpcharin|bpcharrecv; varchar|-1|f|b|S|i|x|1015|0|100|varcharin|varcharrecv; timestamptz|8|t|b|D|d|p|1185|0|0|timestamptz_in|timestamptz_recv; interval|16|f|b|T|d|p|1187|0|0|interval_in|interval_recv; numeric|-1|f|b|N|i|m|1231|0|0|numeric_in|numeric_recv; regclass|4|t|b|N|i|p|2210|0|0|regclassin|regclassrecv; uuid|16|f|b|U|c|p|2951|0|0|uuid_in|uuid_recv; jsonb|-1|f|b|U|i|x|3807|0|0|jsonb_in|jsonb_recv
SELECT typname FROM pg_type WHERE typinput = 'pg_catalog.array_in'::regproc AND typelem = 23 => _int4
SELECT castcontext FROM pg_cast WHERE castsource IN (20, 23) AND casttarget IN (20, 23) ORDER BY castsource => a; i
SELECT DISTINCT prokind, proretset FROM pg_proc WHERE proname IN ('count', 'lag', 'generate_series', 'md5') ORDER BY 1, 2 => a|f; f|f; f|t; w|f
SELECT oprresult::regtype FROM pg_operator WHERE oprname IN ('+', '<') AND oprleft = 23 AND oprright = 23 ORDER BY oprname => integer; boolean
SELECT word, catcode FROM pg_get_keywords() WHERE word IN ('select', 'cascade') ORDER BY 1 => cascade|U; select|R
SELECT utc_offset, is_dst, abbrev FROM pg_timezone_names WHERE name = 'Asia/Tokyo' => 09:00:00|f|JST
SELECT (information_schema._pg_expandarray('5 7'::int2vector)).* => 5|1; 7|2
SELECT x || '!', n FROM information_schema._pg_expandarray(ARRAY['a', 'b']) => a!|1; b!|2

## Types of the catalog
SELECT '-1'::oid, (-2)::oid, 4294967295::oid, '  7 '::oid, pg_typeof(1::oid), 5::oid = 5, 5::oid::int => 4294967295|4294967294|4294967295|7|oid|t|5
SELECT 4294967296::oid => error 22003
SELECT 'x'::oid => error 22P02
SELECT '1 2  3'::int2vector, ''::int2vector, '1 2'::oidvector::oid[], 2 = ANY ('1 2'::int2vector), ('4 5'::int2vector)[0], array_length('4 5'::int2vector, 1) => 1 2 3|''|[0:1]={1,2}|t|4|2
SELECT '1 x'::int2vector => error 22P02
CREATE TABLE k (o oid PRIMARY KEY, v int2vector, a varchar, b varchar[], x xid) => ok
INSERT INTO k VALUES (4000000000, '1 2', 'a', '{b}', '7') => ok 1
SELECT * FROM k WHERE o = 4000000000 AND a = 'a'::text => 4000000000|1 2|a|{b}|7
SELECT *, a || 'x', a::text, 'y'::varchar FROM k => @types o oid, v int2vector, a varchar, b _varchar, x xid, ?column? text, a text, varchar varchar
SELECT format_type(atttypid, atttypmod) FROM pg_attribute WHERE attrelid = 'k'::regclass AND attnum > 0 ORDER BY attnum => oid; int2vector; character varying; character varying[]; xid
UPDATE k SET a = 'a ' => ok 1
SELECT a = 'a'::char(3), a::text = 'a'::char(3) FROM k => t|f

## Functions on objects
CREATE SCHEMA hidden => ok
CREATE TYPE hidden.e AS ENUM ('a') => ok
CREATE DOMAIN short AS varchar(4) => ok
CREATE TABLE t (a int PRIMARY KEY DEFAULT 1, b short, c numeric(4, 1)) => ok
CREATE INDEX i ON t (b DESC) INCLUDE (c) => ok
SELECT pg_type_is_visible('hidden.e'::regtype), pg_type_is_visible('short[]'::regtype), pg_type_is_visible(23), pg_type_is_visible(0), pg_function_is_visible('pi'::regproc), pg_collation_is_visible(950), pg_operator_is_visible(0) => f|t|t|NULL|t|t|NULL
SELECT 'pi'::regproc, 'pg_catalog.pi()'::regprocedure, 'md5 ( text )'::regprocedure, 'md5(text)'::regprocedure::oid::regproc, '+(int4, integer)'::regoperator => pi|pi()|md5(text)|pg_catalog.md5|+(integer,integer)
SELECT 'md5'::regproc => error 42725
SELECT 'md5'::regprocedure => error 22P02
SELECT 'md5(date)'::regprocedure => error 42883
SELECT to_regproc('md5'), to_regprocedure('nothing(int)'), to_regoperator('=(text,text)'), to_regtypemod('varchar(3)'), to_regtypemod('nothing'), pg_basetype('short'::regtype) => NULL|NULL|=(text,text)|7|NULL|character varying
SELECT format_type(1042, NULL), format_type(1042, -1), format_type(1560, -1), format_type(1043, -1), format_type(1015, 8), format_type(2278, NULL), format_type(22, -1), oidvectortypes('23 25') => character|bpchar|"bit"|character varying|character varying(4)[]|void|int2vector|integer, text
SELECT pg_describe_object(classid, objid, objsubid), pg_describe_object(refclassid, refobjid, refobjsubid), deptype FROM pg_depend WHERE refobjid IN ('t'::regclass::oid, 'short'::regtype::oid) AND (classid, deptype) <> ('pg_class'::regclass, 'i') ORDER BY 1, 2 => column b of table t|type short|n; constraint t_a_not_null on table t|column a of table t|a; constraint t_pkey on table t|column a of table t|a; default value for column a of table t|column a of table t|a; index i|column b of table t|a; index i|column c of table t|a; type short[]|type short|i; type t|table t|i
SELECT information_schema._pg_truetypid(a.*, t.*), information_schema._pg_truetypmod(a.*, t.*) FROM pg_attribute a JOIN pg_type t ON t.oid = atttypid WHERE attrelid = 't'::regclass AND attnum > 1 ORDER BY attnum => 1043|8; 1700|262149
SELECT information_schema._pg_index_position('i'::regclass, 2::int2), pg_index_column_has_property('i', 1, 'desc'), pg_index_column_has_property('i', 1, 'nulls_last'), pg_index_column_has_property('i', 2, 'asc') => 1|t|f|NULL
SELECT * FROM pg_options_to_table('{a=1=2,b}') => a|1=2; b|NULL
SELECT pg_size_bytes('1.5 MB'), pg_size_bytes(' -2e3bytes'), pg_size_bytes('7'), pg_database_size(current_database()) >= 0, pg_relation_size('t', 'vm') => 1572864|-2000|7|t|0
SELECT pg_size_bytes('1 mile') => error 22023
SELECT pg_database_size('nowhere') => error 3D000
SELECT count(*) FROM pg_partition_ancestors('t') => 0
SELECT 'array_in(cstring, oid, integer)'::regprocedure::regproc, typsend, typsend::regprocedure FROM pg_type WHERE typname = 'money' => array_in|cash_send|cash_send(money)
SELECT ('3 4 5'::int2vector)[0:1], pg_typeof(coalesce(1::oid, 0)), 'a'::information_schema.sql_identifier, '7'::information_schema.cardinal_number => {3,4}|oid|a|7
SELECT utc_offset, is_dst FROM pg_timezone_abbrevs WHERE abbrev IN ('CET', 'CEST') ORDER BY 1 => 01:00:00|f; 02:00:00|t
SELECT routine_type, data_type, is_deterministic FROM information_schema.routines WHERE routine_name = 'pi' => FUNCTION|double precision|YES
SELECT parameter_mode, data_type FROM information_schema.parameters WHERE specific_name LIKE 'pg\_options\_to\_table%' ORDER BY ordinal_position => IN|ARRAY; OUT|text; OUT|text
CREATE VIEW v AS SELECT c, a + 1 AS d FROM t => ok
SELECT m[1]::oid::regclass, m[2] FROM pg_rewrite, regexp_matches(ev_action::text, ':resorigtbl (\d+) :resorigcol (\d+)', 'g') m WHERE ev_class = 'v'::regclass => t|3; -|0
SELECT replace(pg_get_ruledef(oid), E'\n', ' ') FROM pg_rewrite WHERE ev_class = 'v'::regclass => CREATE RULE "_RETURN" AS     ON SELECT TO public.v DO INSTEAD  SELECT c,     (a + 1) AS d    FROM t;
SELECT typname, typinput, typsend FROM pg_type WHERE typname IN ('short', 'void') ORDER BY 1 => short|domain_in|varcharsend; void|void_in|void_send
SELECT default_version FROM pg_available_extensions() WHERE name = 'plpgsql' => 1.0
SELECT pg_get_serial_sequence('v', 'c'), '"POSIX"'::regcollation::oid, 950::regcollation, to_regcollation('nothing') => NULL|951|"C"|NULL

## A foreign key keeps the declared order of its columns
CREATE TABLE p (a int, b text, c int, UNIQUE (a, b, c)) => ok
CREATE TABLE f (x int, y text, z int, FOREIGN KEY (y, z, x) REFERENCES p (b, c, a)) => ok
ALTER TABLE f RENAME CONSTRAINT f_y_z_x_fkey TO k => ok
SELECT conkey, confkey, pg_get_constraintdef(oid) FROM pg_constraint WHERE contype = 'f' => {2,3,1}|{2,3,1}|FOREIGN KEY (y, z, x) REFERENCES p(b, c, a)
SELECT column_name, ordinal_position, position_in_unique_constraint FROM information_schema.key_column_usage WHERE table_name = 'f' ORDER BY 2 => y|1|2; z|2|3; x|3|1

## information_schema shows what the role has a privilege on
CREATE ROLE onlooker => ok
CREATE SCHEMA closed => ok
CREATE TABLE open (a serial PRIMARY KEY, b int) => ok
CREATE TABLE partly (a int, b int) => ok
CREATE TABLE shut (a int PRIMARY KEY) => ok
CREATE TABLE closed.shut (a int REFERENCES shut) => ok
GRANT INSERT ON open TO onlooker => ok
GRANT SELECT (b) ON partly TO onlooker => ok
SELECT confrelid::regclass FROM pg_constraint WHERE contype = 'f' => shut
SET ROLE onlooker => ok
SELECT table_name FROM information_schema.tables WHERE table_schema = 'public' ORDER BY 1 => open; partly
SELECT table_name, column_name FROM information_schema.columns WHERE table_schema = 'public' ORDER BY 1, 2 => open|a; open|b; partly|b
SELECT constraint_name FROM information_schema.key_column_usage WHERE table_schema = 'public' => open_pkey
SELECT schema_name FROM information_schema.schemata WHERE schema_name !~ '^pg_t' ORDER BY 1 => information_schema; pg_catalog; public
SELECT count(*) FROM information_schema.sequences => 0
SELECT count(*) FROM information_schema.columns WHERE table_name = 'pg_am' => 4
# Not under SEPARATE, ENGINES: it shows the current engine.
SHOW TABLES => @varve closed.shut|BASE TABLE|btree; open|BASE TABLE|btree; partly|BASE TABLE|btree; shut|BASE TABLE|btree
RESET ROLE => ok
DROP OWNED BY onlooker => ok
DROP ROLE onlooker => ok
