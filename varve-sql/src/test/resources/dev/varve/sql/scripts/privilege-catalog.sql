## roles
CREATE ROLE k1 LOGIN CREATEDB CONNECTION LIMIT 2 PASSWORD 'x' VALID UNTIL '2031-01-01' => ok
CREATE ROLE k2 ADMIN k1 => ok
ALTER ROLE k1 SET work_mem = '8MB' => ok
COMMENT ON ROLE k2 IS 'a team' => ok
SELECT rolname, rolsuper, rolinherit, rolcreatedb, rolcanlogin, rolconnlimit, rolpassword, rolvaliduntil, rolconfig FROM pg_roles WHERE rolname ~ '^k' ORDER BY 1 => k1|f|t|t|t|2|********|2031-01-01 00:00:00+00|{work_mem=8MB}; k2|f|t|f|f|-1|********|NULL|NULL
SELECT usename, usecreatedb, passwd FROM pg_user WHERE usename ~ '^k' => k1|t|********
SELECT roleid::regrole, member::regrole, admin_option, inherit_option, set_option FROM pg_auth_members WHERE member = 'k1'::regrole => k2|k1|t|t|t
SELECT groname, grolist = ARRAY['k1'::regrole::oid] FROM pg_group WHERE groname ~ '^k' => k2|t
SELECT left(rolpassword, 14), pg_get_userbyid(oid) FROM pg_authid WHERE rolname = 'k1' => SCRAM-SHA-256$|k1
SELECT shobj_description('k2'::regrole, 'pg_authid'), pg_get_userbyid(1), to_regrole('nobody') => a team|unknown (OID=1)|NULL
SELECT pg_has_role('k1', 'k2', 'MEMBER'), pg_has_role('k2', 'k1', 'usage'), pg_has_role('k1', 'k2'::regrole, 'member with admin option'), pg_has_role('k1', 'SET') => t|f|t|t
SELECT pg_has_role('k1', 'nobody', 'MEMBER') => error 42704
SELECT pg_has_role('k1', 'k2', 'SELECT') => error 22023
SET ROLE k1 => ok
TABLE pg_authid => error 42501
TABLE pg_shadow => error 42501
SELECT * FROM information_schema.enabled_roles ORDER BY 1 => k1; k2
TABLE information_schema.applicable_roles => k1|k2|YES

## privileges
CREATE ROLE l1 => ok
CREATE ROLE "l 2" => ok
CREATE SCHEMA s AUTHORIZATION l1 => ok
GRANT USAGE ON SCHEMA s TO PUBLIC => ok
SET ROLE l1 => ok
CREATE TABLE s.t (id serial, pin text) => ok
CREATE DOMAIN s.d AS int => ok
SELECT relacl, relowner::regrole FROM pg_class WHERE oid = 's.t'::regclass => NULL|l1
GRANT INSERT ON s.t TO "l 2" WITH GRANT OPTION => ok
GRANT SELECT (id) ON s.t TO "l 2" => ok
GRANT USAGE ON ALL SEQUENCES IN SCHEMA s TO "l 2" => ok
REVOKE USAGE ON DOMAIN s.d FROM PUBLIC => ok
ALTER DEFAULT PRIVILEGES IN SCHEMA s GRANT SELECT ON SEQUENCES TO PUBLIC => ok
ALTER DEFAULT PRIVILEGES REVOKE EXECUTE ON FUNCTIONS FROM PUBLIC => ok
SELECT relname, relacl FROM pg_class WHERE relnamespace = 's'::regnamespace ORDER BY 1 => t|{l1=arwdDxtm/l1,"\"l 2\"=a*/l1"}; t_id_seq|{l1=rwU/l1,"\"l 2\"=U/l1"}
SELECT attname, attacl FROM pg_attribute WHERE attrelid = 's.t'::regclass AND attnum > 0 ORDER BY 1 => id|{"\"l 2\"=r/l1"}; pin|NULL
SELECT nspacl, (SELECT typacl FROM pg_type WHERE oid = 's.d'::regtype) FROM pg_namespace WHERE nspname = 's' => {l1=UC/l1,=U/l1}|{l1=U/l1}
SELECT defaclrole::regrole, defaclnamespace::regnamespace, defaclobjtype, defaclacl FROM pg_default_acl ORDER BY 3 => l1|s|S|{=r/l1}; l1|-|f|{l1=X/l1}
SELECT acldefault('r', 'l1'::regrole), acldefault('f', 'l1'::regrole), acldefault('d', 'l1'::regrole), acldefault('c', 'l1'::regrole) => {l1=arwdDxtm/l1}|{=X/l1,l1=X/l1}|{=Tc/l1,l1=CTc/l1}|{}
SELECT grantor::regrole, privilege_type, is_grantable FROM pg_class, aclexplode(relacl) WHERE oid = 's.t'::regclass AND grantee = '"l 2"'::regrole => l1|INSERT|t
SELECT makeaclitem(0, 'l1'::regrole, 'select, update', false) => =rw/l1
SET ROLE "l 2" => ok
SELECT has_table_privilege('s.t', 'select'), has_table_privilege('s.t'::regclass, 'SELECT, insert'), has_table_privilege('l1', 's.t', 'delete'), has_table_privilege('s.t', 'insert with grant option') => f|t|t|t
SELECT has_table_privilege('public', 's.t', 'insert'), has_table_privilege('pg_class', 'select'), has_table_privilege('pg_authid', 'select'), has_table_privilege(1::oid, 'select') => f|t|f|NULL
SELECT has_table_privilege('s.t', 'usage') => error 22023
SELECT has_table_privilege('nothing', 'select') => error 42P01
SELECT has_table_privilege('nobody', 's.t', 'select') => error 42704
SELECT has_column_privilege('s.t', 'id', 'select'), has_column_privilege('s.t', 2::int2, 'select'), has_column_privilege('s.t', 9::int2, 'select'), has_any_column_privilege('s.t', 'select'), has_any_column_privilege('s.t', 'update') => t|f|NULL|t|f
SELECT has_column_privilege('s.t', 'nothing', 'select') => error 42703
SELECT has_sequence_privilege('s.t_id_seq', 'usage'), has_schema_privilege('s', 'create'), has_schema_privilege('pg_catalog', 'usage'), has_type_privilege('s.d', 'usage'), has_type_privilege('int', 'usage') => t|f|t|f|t
SELECT has_sequence_privilege('s.t', 'usage') => error 42809
SELECT has_database_privilege(current_database(), 'connect'), has_database_privilege(current_database(), 'create'), has_language_privilege('sql', 'usage'), has_function_privilege('now()', 'execute') => t|f|t|t
SELECT grantor, grantee, table_name, privilege_type, is_grantable FROM information_schema.table_privileges WHERE table_schema = 's' => l1|l 2|t|INSERT|YES
SELECT column_name, privilege_type FROM information_schema.role_column_grants WHERE table_schema = 's' ORDER BY 1, 2 => id|INSERT; id|SELECT; pin|INSERT
SELECT grantee, object_name, object_type FROM information_schema.usage_privileges WHERE object_schema = 's' => l 2|t_id_seq|SEQUENCE
CREATE TEMP TABLE own (n s.d) => error 42501
