## Maintenance statements check their names
CREATE TABLE a (n int) => ok
CREATE TABLE b (m int) => ok
VACUUM VERBOSE ANALYZE a (n), public.b => ok
# Not under DISTRIBUTED: a cluster cannot erase.
VACUUM FULL VERBOSE ANALYZE a (n), public.b => ok
VACUUM (ANALYZE, SKIP_LOCKED true, INDEX_CLEANUP off, PARALLEL 2) a => ok
ANALYZE VERBOSE a, b (m) => ok
ANALYSE a => ok
VACUUM (QUICKLY) a => error 42601
VACUUM a, missing => error 42P01
ANALYZE a (m) => error 42703
