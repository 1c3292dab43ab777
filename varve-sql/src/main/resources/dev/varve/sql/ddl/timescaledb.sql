-- The members of the extension timescaledb; see ExtensionScript. A hypertable is a time series, a
-- retention policy its TTL, and a continuous aggregate a roll-up. The relation's object identifier
-- serves as the id of the hypertable, of its dimension and of its jobs.
CREATE SCHEMA timescaledb_information;
GRANT USAGE ON SCHEMA timescaledb_information TO PUBLIC;

CREATE VIEW timescaledb_information._series AS
SELECT c.oid AS relid, n.nspname, c.relname, pg_get_userbyid(c.relowner) AS owner,
  max(option_value) FILTER (WHERE option_name = 'timeseries')::name AS time_column,
  justify_hours(max(option_value) FILTER (WHERE option_name = 'ttl')::interval) AS ttl
FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace,
  pg_options_to_table(c.reloptions)
WHERE option_name IN ('timeseries', 'continuous', 'ttl') AND NOT _pg_is_roll_up_state(c.oid)
GROUP BY 1, 2, 3, 4;
GRANT SELECT ON timescaledb_information._series TO PUBLIC;

CREATE VIEW timescaledb_information.dimensions AS
SELECT nspname AS hypertable_schema, relname AS hypertable_name, 1::bigint AS dimension_number,
  time_column AS column_name, atttypid::regtype AS column_type, 'Time' AS dimension_type,
  NULL::interval AS time_interval, NULL::bigint AS integer_interval, NULL::name AS integer_now_func,
  NULL::smallint AS num_partitions
FROM timescaledb_information._series JOIN pg_catalog.pg_attribute ON attrelid = relid AND attname = time_column;
GRANT SELECT ON timescaledb_information.dimensions TO PUBLIC;

CREATE VIEW timescaledb_information.hypertables AS
SELECT nspname AS hypertable_schema, relname AS hypertable_name, owner, 1::smallint AS num_dimensions,
  0::bigint AS num_chunks, true AS compression_enabled, NULL::name[] AS tablespaces,
  time_column AS primary_dimension, atttypid::regtype AS primary_dimension_type
FROM timescaledb_information._series JOIN pg_catalog.pg_attribute ON attrelid = relid AND attname = time_column;
GRANT SELECT ON timescaledb_information.hypertables TO PUBLIC;

CREATE VIEW timescaledb_information.continuous_aggregates AS
SELECT DISTINCT t.nspname AS hypertable_schema, t.relname AS hypertable_name, v.nspname AS view_schema,
  v.relname AS view_name, v.owner AS view_owner, false AS materialized_only, true AS compression_enabled,
  pg_get_viewdef(v.relid) AS view_definition
FROM timescaledb_information._series v
  JOIN pg_catalog.pg_rewrite r ON r.ev_class = v.relid
  JOIN pg_catalog.pg_depend d ON d.objid = r.oid
  JOIN timescaledb_information._series t ON t.relid = d.refobjid AND t.relid <> v.relid
WHERE v.time_column IS NULL;
GRANT SELECT ON timescaledb_information.continuous_aggregates TO PUBLIC;

CREATE VIEW timescaledb_information.jobs AS
SELECT relid::int AS job_id, format('Retention Policy [%s]', relid)::name AS application_name,
  interval '1 second' AS schedule_interval, 'policy_retention'::name AS proc_name, owner, true AS scheduled,
  jsonb_build_object('drop_after', ttl, 'hypertable_id', relid::int) AS config,
  nspname AS hypertable_schema, relname AS hypertable_name
FROM timescaledb_information._series WHERE ttl IS NOT NULL;
GRANT SELECT ON timescaledb_information.jobs TO PUBLIC;

-- Describes a hypertable or a continuous aggregate, or only the latter.
CREATE FUNCTION @schema@._timescaledb_series(relation regclass, continuous bool DEFAULT false)
RETURNS timescaledb_information._series LANGUAGE plpgsql AS $$
DECLARE series timescaledb_information._series;
BEGIN
  SELECT * INTO series FROM timescaledb_information._series WHERE relid = relation;
  IF NOT FOUND OR (continuous AND series.time_column IS NOT NULL) THEN
    RAISE '% is not a %', relation, CASE WHEN continuous THEN 'continuous aggregate' ELSE 'hypertable' END
      USING ERRCODE = 'TS001';
  END IF;
  RETURN series;
END $$;

CREATE FUNCTION @schema@._timescaledb_reject(used bool, what text) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
  IF used THEN
    RAISE feature_not_supported USING MESSAGE = what || ' is not supported';
  END IF;
END $$;

CREATE FUNCTION @schema@.create_hypertable(relation regclass, time_column_name name,
  partitioning_column name DEFAULT NULL, number_partitions int DEFAULT NULL,
  associated_schema_name name DEFAULT NULL, associated_table_prefix name DEFAULT NULL,
  chunk_time_interval anyelement DEFAULT NULL::bigint, create_default_indexes bool DEFAULT true,
  if_not_exists bool DEFAULT false, partitioning_func regproc DEFAULT NULL, migrate_data bool DEFAULT false)
RETURNS TABLE (hypertable_id int, schema_name name, table_name name, created bool) LANGUAGE plpgsql AS $$
DECLARE filled bool;
BEGIN
  EXECUTE format('LOCK TABLE %s IN SHARE UPDATE EXCLUSIVE MODE', relation);
  created := NOT EXISTS (SELECT FROM timescaledb_information._series WHERE relid = relation);
  IF created THEN
    EXECUTE format('SELECT EXISTS (SELECT %I FROM %s)', coalesce(partitioning_column, time_column_name), relation)
      INTO filled;
    IF filled AND migrate_data IS NOT TRUE THEN
      RAISE 'table % is not empty', relation USING ERRCODE = '0A000', HINT = 'Add migrate_data => true.';
    END IF;
    -- A hypertable's integers can have any unit, and retention would read them as nanoseconds.
    IF EXISTS (SELECT FROM pg_catalog.pg_attribute
        WHERE attrelid = relation AND attname = time_column_name AND atttypid = 'bigint'::regtype) THEN
      RAISE 'the time of a hypertable must be a timestamp' USING ERRCODE = '42P16', HINT = 'For nanoseconds, use TIMESERIES.';
    END IF;
    EXECUTE format('ALTER TABLE %s SET (timeseries = %L)', relation, time_column_name);
  ELSIF if_not_exists THEN
    RAISE NOTICE 'table % is already a hypertable, skipping', relation;
  ELSE
    RAISE 'table % is already a hypertable', relation USING ERRCODE = 'TS110';
  END IF;
  RETURN QUERY SELECT relid::int, nspname, relname, created FROM @schema@._timescaledb_series(relation);
END $$;

CREATE TYPE timescaledb_information._dimension AS (column_name name, hashed bool);

CREATE FUNCTION @schema@.by_range(column_name name, partition_interval anyelement DEFAULT NULL::bigint)
RETURNS timescaledb_information._dimension LANGUAGE sql AS $$ SELECT column_name, false $$;

CREATE FUNCTION @schema@.by_hash(column_name name, number_partitions int)
RETURNS timescaledb_information._dimension LANGUAGE sql AS $$ SELECT column_name, true $$;

CREATE FUNCTION @schema@.create_hypertable(relation regclass, dimension timescaledb_information._dimension,
  create_default_indexes bool DEFAULT true, if_not_exists bool DEFAULT false, migrate_data bool DEFAULT false)
RETURNS TABLE (hypertable_id int, created bool) LANGUAGE sql AS $$
SELECT @schema@._timescaledb_reject((dimension).hashed, 'by_hash as the first dimension');
SELECT h.hypertable_id, h.created FROM @schema@.create_hypertable(relation, (dimension).column_name,
  if_not_exists => if_not_exists, migrate_data => migrate_data) h $$;

CREATE FUNCTION @schema@.add_dimension(hypertable regclass, column_name name, number_partitions int DEFAULT NULL,
  chunk_time_interval anyelement DEFAULT NULL::bigint, if_not_exists bool DEFAULT false)
RETURNS TABLE (dimension_id int, created bool) LANGUAGE plpgsql AS $$
BEGIN
  EXECUTE format('SELECT %I FROM %s LIMIT 0', column_name, hypertable);
  RETURN QUERY SELECT relid::int, false FROM @schema@._timescaledb_series(hypertable);
END $$;

CREATE FUNCTION @schema@.add_dimension(hypertable regclass, dimension timescaledb_information._dimension,
  if_not_exists bool DEFAULT false) RETURNS TABLE (dimension_id int, created bool) LANGUAGE sql AS $$
SELECT * FROM @schema@.add_dimension(hypertable, (dimension).column_name) $$;

CREATE FUNCTION @schema@.set_chunk_time_interval(hypertable regclass, chunk_time_interval anyelement,
  dimension_name name DEFAULT NULL) RETURNS void LANGUAGE plpgsql AS $$
BEGIN PERFORM @schema@._timescaledb_series(hypertable); END $$;

-- A year or a month counts with its greatest length, so that no row is deleted early.
CREATE FUNCTION @schema@.add_retention_policy(relation regclass, drop_after interval,
  if_not_exists bool DEFAULT false, schedule_interval interval DEFAULT NULL) RETURNS int LANGUAGE plpgsql AS $$
DECLARE seconds bigint := ceil(extract(epoch FROM drop_after - date_trunc('month', drop_after)))
  + 86400 * (366 * extract(year FROM drop_after) + 31 * extract(month FROM drop_after));
BEGIN
  IF (@schema@._timescaledb_series(relation)).ttl IS NULL THEN
    EXECUTE format('ALTER TABLE %s SET (ttl = %L)', relation, coalesce(seconds, 0) || ' seconds');
    RETURN relation::oid;
  ELSIF if_not_exists THEN
    RAISE NOTICE '% already has a retention policy, skipping', relation;
    RETURN -1;
  END IF;
  RAISE '% already has a retention policy', relation USING ERRCODE = 'duplicate_object';
END $$;

CREATE FUNCTION @schema@.remove_retention_policy(relation regclass, if_exists bool DEFAULT false)
RETURNS void LANGUAGE plpgsql AS $$
BEGIN
  IF (@schema@._timescaledb_series(relation)).ttl IS NOT NULL THEN
    EXECUTE format('ALTER TABLE %s SET (ttl = none)', relation);
  ELSIF NOT if_exists THEN
    RAISE '% has no retention policy', relation USING ERRCODE = 'undefined_object';
  END IF;
END $$;

-- DELETE would also take the rows out of roll-ups, which dropping chunks must not.
CREATE FUNCTION @schema@.drop_chunks(relation regclass, older_than timestamptz)
RETURNS SETOF text LANGUAGE plpgsql AS $$
DECLARE series timescaledb_information._series := @schema@._timescaledb_series(relation);
BEGIN
  IF series.time_column IS NULL OR EXISTS (SELECT FROM timescaledb_information.continuous_aggregates
      WHERE hypertable_schema = series.nspname AND hypertable_name = series.relname) THEN
    RAISE 'drop_chunks is not supported for a continuous aggregate or its table'
      USING ERRCODE = '0A000', HINT = 'Use add_retention_policy.';
  END IF;
  EXECUTE format('DELETE FROM %s WHERE %I < $1', relation, series.time_column) USING older_than;
END $$;

CREATE FUNCTION @schema@.drop_chunks(relation regclass, older_than interval) RETURNS SETOF text
LANGUAGE sql AS $$ SELECT @schema@.drop_chunks(relation, now() - older_than) $$;

CREATE FUNCTION @schema@.drop_chunks(relation regclass, older_than text) RETURNS SETOF text
LANGUAGE sql AS $$ SELECT @schema@.drop_chunks(relation, older_than::timestamptz) $$;

-- Each commit compresses its rows, so these policies already hold.
CREATE FUNCTION @schema@.add_compression_policy(hypertable regclass, compress_after interval DEFAULT NULL,
  if_not_exists bool DEFAULT false, schedule_interval interval DEFAULT NULL,
  initial_start timestamptz DEFAULT NULL, timezone text DEFAULT NULL,
  compress_created_before interval DEFAULT NULL) RETURNS int
LANGUAGE sql AS $$ SELECT relid::int FROM @schema@._timescaledb_series(hypertable) $$;

CREATE PROCEDURE @schema@.add_columnstore_policy(hypertable regclass, after interval DEFAULT NULL,
  if_not_exists bool DEFAULT false, schedule_interval interval DEFAULT NULL,
  initial_start timestamptz DEFAULT NULL, timezone text DEFAULT NULL, created_before interval DEFAULT NULL)
LANGUAGE sql AS $$ SELECT @schema@._timescaledb_series(hypertable) $$;

CREATE FUNCTION @schema@.remove_compression_policy(hypertable regclass, if_exists bool DEFAULT false)
RETURNS bool LANGUAGE sql AS $$ SELECT false FROM @schema@._timescaledb_series(hypertable) $$;

-- A roll-up is always current.
CREATE FUNCTION @schema@.add_continuous_aggregate_policy(continuous_aggregate regclass,
  start_offset interval, end_offset interval, schedule_interval interval, if_not_exists bool DEFAULT false,
  initial_start timestamptz DEFAULT NULL, timezone text DEFAULT NULL) RETURNS int
LANGUAGE sql AS $$ SELECT relid::int FROM @schema@._timescaledb_series(continuous_aggregate, true) $$;

CREATE FUNCTION @schema@.remove_continuous_aggregate_policy(continuous_aggregate regclass,
  if_exists bool DEFAULT false) RETURNS void LANGUAGE plpgsql AS $$
BEGIN PERFORM @schema@._timescaledb_series(continuous_aggregate, true); END $$;

CREATE PROCEDURE @schema@.refresh_continuous_aggregate(continuous_aggregate regclass,
  window_start timestamptz, window_end timestamptz, force bool DEFAULT false) LANGUAGE plpgsql AS $$
BEGIN
  PERFORM @schema@._timescaledb_series(continuous_aggregate, true);
  EXECUTE format('REFRESH MATERIALIZED VIEW %s', continuous_aggregate);
END $$;

CREATE FUNCTION @schema@.hypertable_detailed_size(hypertable regclass)
RETURNS TABLE (table_bytes bigint, index_bytes bigint, toast_bytes bigint, total_bytes bigint, node_name name)
LANGUAGE sql AS $$
SELECT pg_table_size(relid), pg_indexes_size(relid), 0::bigint, pg_total_relation_size(relid), NULL::name
FROM timescaledb_information._series WHERE relid = hypertable AND time_column IS NOT NULL $$;

CREATE FUNCTION @schema@.hypertable_size(hypertable regclass) RETURNS bigint
LANGUAGE sql AS $$ SELECT total_bytes FROM @schema@.hypertable_detailed_size(hypertable) $$;

CREATE FUNCTION @schema@.approximate_row_count(relation regclass) RETURNS bigint LANGUAGE plpgsql STRICT AS $$
DECLARE total bigint;
BEGIN
  EXECUTE format('SELECT count(*) FROM %s', relation) INTO total;
  RETURN total;
END $$;
