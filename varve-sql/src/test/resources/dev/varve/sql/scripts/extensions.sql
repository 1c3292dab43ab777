## Installing, moving and dropping
CREATE EXTENSION citext => ok
CREATE EXTENSION citext => error 42710
CREATE EXTENSION IF NOT EXISTS citext WITH SCHEMA public => ok
CREATE EXTENSION IF NOT EXISTS plpgsql WITH SCHEMA pg_catalog => ok
COMMENT ON EXTENSION plpgsql IS 'the language' => ok
CREATE EXTENSION no_such_extension => error 0A000
CREATE EXTENSION pgcrypto SCHEMA nowhere => error 3F000
CREATE EXTENSION pgcrypto VERSION '9.0' => error 22023
CREATE EXTENSION pgcrypto WITH SCHEMA public CASCADE => ok
CREATE EXTENSION "uuid-ossp" WITH SCHEMA pg_catalog => ok
COMMENT ON EXTENSION "uuid-ossp" IS 'identifiers' => ok
COMMENT ON EXTENSION pg_trgm IS 'absent' => error 42704
ALTER EXTENSION citext UPDATE => ok
DROP EXTENSION pg_trgm => error 42704
DROP EXTENSION IF EXISTS pg_trgm, other => ok
CREATE SCHEMA addons => ok
BEGIN => ok
CREATE EXTENSION vector SCHEMA addons => ok
ROLLBACK => ok
CREATE EXTENSION vector SCHEMA addons => ok
CREATE TABLE embedded (id int, v addons.vector(2), many addons.vector[]) => ok
DROP SCHEMA addons => error 2BP01
DROP EXTENSION vector => error 2BP01
ALTER EXTENSION vector SET SCHEMA public => ok
SELECT '[1,2]'::public.vector => [1,2]
DROP SCHEMA addons => ok
DROP EXTENSION vector CASCADE => ok
SELECT * FROM embedded => (no rows)
SELECT uuid_generate_v5(uuid_ns_url(), 'https://example.org/é'), uuid_generate_v3(uuid_ns_dns(), 'example.org'), uuid_nil(), uuid_ns_oid(), uuid_ns_x500() => 4db32f13-2b90-551e-bb13-4c966035961b|04738bdf-b25a-3829-a801-b21a1d25095b|00000000-0000-0000-0000-000000000000|6ba7b812-9dad-11d1-80b4-00c04fd430c8|6ba7b814-9dad-11d1-80b4-00c04fd430c8
SELECT uuid_extract_version(uuid_generate_v4()), uuid_extract_version(uuid_generate_v1()), uuid_extract_version(uuid_generate_v1mc()) => 4|1|1
SELECT abs(extract(epoch FROM uuid_extract_timestamp(uuid_generate_v1()) - now())) < 3600, count(DISTINCT uuid_generate_v1()) FROM generate_series(1, 500) => t|500
SELECT n, encode(digest('varve', n), 'hex'), encode(hmac('varve', 'key', n), 'hex') FROM unnest(ARRAY['md5', 'SHA1', 'sha224', 'sha256', 'sha384', 'sha3-256']) n => md5|4e4b4629534f6624e68b43bdeb8027ce|57931e5637d0c7ffc9662405de939971; SHA1|602fe4cd0d350c19675f6a7e05793ef267a8c312|7dafb297b6ef32ec296b21011dad0100ff57c9b0; sha224|b6d11d140924a772043d428b3cdbd11c6ae6f379b66a518efa917d0f|1a52ce1f8a562a352ff979674465a1889c75746d659c8d39e4289044; sha256|8bcf7fe936d8b8e4d6e62723ac811697da535718bff8a1ffb56614b0f0590387|204f8d4f345eb61717d03c2ec40bd9940749c0e9a04bcac64b7c948e709af3ca; sha384|ee8e3947cad2b8117830338f8445a43c7b33fb88aebf36b60cbbf3bced73cdef213c04b26e4f0594f567f16ae3fbc296|0e74218a1f6c7b3df1262b77850c32a63e109bf41ea62c2e9f1a453f38c9854464af7713273ae7aad7a303b71e38bfb8; sha3-256|ea62498d7d7fa96ba419bea66eec6df8ee2d3889c22e2e5e4bb43914a183993c|f539b3bc4f9996683fc7ca81402af524fe04a2f6077070efc9ea2f685c8bf963
SELECT digest('\x00ff'::bytea, 'sha1'), hmac('a', '', 'sha256'), length(gen_random_bytes(16)), gen_random_bytes(16) = gen_random_bytes(16) => \xaa3e5dcdd77b153f2e59bd0d8794fde33cb4e486|\x9615a95d4a336118c435b9cd54c5e8644ab956b573aa2926274a1280b6674713|16|f
SELECT digest('a', 'sha2') => error 22023
SELECT gen_random_bytes(1025) => error 39000
CREATE TABLE accounts (id int PRIMARY KEY, email public.citext UNIQUE, aliases citext[]) => ok
INSERT INTO accounts VALUES (1, 'Ann@Example.org', '{A,b}'), (2, 'bob@example.org', NULL), (3, 'CAT@example.org', '{}') => ok 3
INSERT INTO accounts VALUES (4, 'ANN@example.ORG') => error 23505
INSERT INTO accounts VALUES (4, 'BOB@example.ORG') ON CONFLICT (email) DO UPDATE SET aliases = '{Rob}' RETURNING * => 2|bob@example.org|{Rob}
SELECT id, email FROM accounts WHERE email = 'ann@example.org' => 1|Ann@Example.org
SELECT id FROM accounts WHERE email IN ('cat@EXAMPLE.org', 'x') => 3
SELECT id FROM accounts WHERE email::text = 'ann@example.org' => (no rows)
SELECT id FROM accounts WHERE email = lower('ann@example.org') => (no rows)
SELECT id FROM accounts WHERE email = ANY ('{ANN@example.org}') => 1
SELECT id FROM accounts WHERE 'a' = ANY (aliases) => 1
SELECT email FROM accounts ORDER BY email => Ann@Example.org; bob@example.org; CAT@example.org
SELECT min(email), max(email), pg_typeof(max(email)), string_agg(email, ',' ORDER BY id) FROM accounts => Ann@Example.org|CAT@example.org|citext|Ann@Example.org,bob@example.org,CAT@example.org
SELECT id, email LIKE 'ann%', email NOT LIKE '%EXAMPLE%', email ~ '^cat', email !~ '^cat' FROM accounts ORDER BY id => 1|t|f|f|t; 2|f|f|f|t; 3|f|f|t|f
SELECT strpos(email, 'EXAMPLE'), replace(email, 'EXAMPLE', 'x'), split_part(email, 'E', 2), translate(email, 'ae', '12'), upper(email), length(email), email || '!' FROM accounts ORDER BY id => 5|Ann@x.org|xampl|1nn@2x1mpl2.org|ANN@EXAMPLE.ORG|15|Ann@Example.org!; 5|bob@x.org|xampl|bob@2x1mpl2.org|BOB@EXAMPLE.ORG|15|bob@example.org!; 5|CAT@x.org|xampl|C1T@2x1mpl2.org|CAT@EXAMPLE.ORG|15|CAT@example.org!
SELECT regexp_replace(email, 'a', '-', 'g'), regexp_replace(email, 'a', '-', 'c'), regexp_match(email, 'EX(.)'), regexp_split_to_array(email, 'e') FROM accounts ORDER BY id => -nn@Ex-mple.org|Ann@Ex-mple.org|{a}|{Ann@,xampl,.org}; bob@ex-mple.org|bob@ex-mple.org|{a}|{bob@,xampl,.org}; C-T@ex-mple.org|CAT@ex-mple.org|{a}|{CAT@,xampl,.org}
SELECT count(DISTINCT c) FROM unnest('{a,A,b}'::citext[]) c => 2
SELECT to_jsonb(email), email::varchar(3), 12::citext, '12'::citext::int FROM accounts WHERE id = 1 => "Ann@Example.org"|Ann|12|12
CREATE TABLE logins (email citext REFERENCES accounts (email)) => ok
INSERT INTO logins VALUES ('ANN@EXAMPLE.ORG') => ok 1
SELECT a.id FROM accounts a JOIN logins l USING (email) => 1
DELETE FROM accounts WHERE id = 1 => error 23503
CREATE DOMAIN address AS citext CHECK (VALUE ~ '^[a-z]+@') => ok
SELECT 'ANN@x'::address = 'ann@X' => t
DROP EXTENSION citext CASCADE => ok
SELECT * FROM accounts ORDER BY id => 1; 2; 3
SELECT 'a@'::address => error 42704

## The catalog
CREATE SCHEMA addons => ok
CREATE EXTENSION citext SCHEMA addons => ok
CREATE EXTENSION pgcrypto => ok
SELECT extname, extnamespace::regnamespace, extrelocatable, obj_description(oid, 'pg_extension') IS NULL FROM pg_extension ORDER BY 1 => citext|addons|t|f; pgcrypto|public|t|f; plpgsql|pg_catalog|f|f
SELECT name, installed_version IS NULL FROM pg_available_extensions WHERE name IN ('citext', 'uuid-ossp') ORDER BY 1 => citext|f; uuid-ossp|t
SELECT typname, typnamespace::regnamespace, format_type(oid, NULL), typcategory FROM pg_type WHERE typname IN ('citext', '_citext') ORDER BY 1 => _citext|addons|addons.citext[]|A; citext|addons|addons.citext|S
SELECT e.extname FROM pg_depend d JOIN pg_extension e ON e.oid = d.refobjid WHERE d.deptype = 'e' AND d.objid = 'addons.citext'::regtype => citext
SET search_path = addons => ok
SELECT format_type(to_regtype('citext'), NULL) => citext
CREATE EXTENSION "uuid-ossp" SCHEMA addons => ok
RESET search_path => ok
CREATE TABLE keyed (id uuid DEFAULT addons.uuid_generate_v4(), hash bytea DEFAULT public.digest('a', 'md5')) => ok
INSERT INTO keyed DEFAULT VALUES RETURNING id IS NULL, hash => f|\x0cc175b9c0f1b6a831c399e269772661
SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adrelid = 'keyed'::regclass ORDER BY adnum => addons.uuid_generate_v4(); digest('a'::text, 'md5'::text)
SELECT addons.lower('A') => error 42883
CREATE TABLE named (n text CHECK (n::addons.citext <> 'root'::addons.citext OR n IS NULL) DEFAULT addons.uuid_nil()) => ok
CREATE VIEW made AS SELECT addons.uuid_nil(), 'A'::addons.citext AS c => ok
ALTER SCHEMA addons RENAME TO moved => ok
INSERT INTO named DEFAULT VALUES RETURNING * => 00000000-0000-0000-0000-000000000000
SELECT * FROM made => 00000000-0000-0000-0000-000000000000|A
SELECT addons.uuid_nil() => error 3F000
