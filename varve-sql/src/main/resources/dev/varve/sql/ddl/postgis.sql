-- The members of the extension postgis; see ExtensionScript. Its types and other functions are built in.
CREATE TABLE @schema@.spatial_ref_sys (
  srid int PRIMARY KEY CHECK (srid > 0 AND srid <= 998999),
  auth_name varchar(256), auth_srid int, srtext varchar(2048), proj4text varchar(2048));
GRANT SELECT ON @schema@.spatial_ref_sys TO PUBLIC;
INSERT INTO @schema@.spatial_ref_sys SELECT srid, 'EPSG', srid, srtext, proj4text FROM _postgis_epsg();

-- Geometry and geography have fixed object identifiers. A user's type may have the same name.
CREATE VIEW @schema@.geography_columns AS
SELECT current_database()::name AS f_table_catalog, n.nspname AS f_table_schema,
  c.relname AS f_table_name, a.attname AS f_geography_column,
  postgis_typmod_dims(a.atttypmod) AS coord_dimension, postgis_typmod_srid(a.atttypmod) AS srid,
  postgis_typmod_type(a.atttypmod) AS type
FROM pg_catalog.pg_attribute a
  JOIN pg_catalog.pg_class c ON c.oid = a.attrelid
  JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace
WHERE a.atttypid = 16022 AND c.relkind IN ('r', 'v', 'm', 'p')
  AND has_table_privilege(c.oid, 'SELECT');
GRANT SELECT ON @schema@.geography_columns TO PUBLIC;

CREATE FUNCTION @schema@._postgis_ignore_change() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN RETURN NULL; END $$;

CREATE VIEW @schema@.geometry_columns AS
SELECT current_database()::varchar(256) AS f_table_catalog, n.nspname AS f_table_schema,
  c.relname AS f_table_name, a.attname AS f_geometry_column,
  coalesce(postgis_typmod_dims(a.atttypmod), 2) AS coord_dimension,
  postgis_typmod_srid(a.atttypmod) AS srid,
  upper(rtrim(postgis_typmod_type(a.atttypmod), 'Z'))::varchar(30) AS type
FROM pg_catalog.pg_attribute a
  JOIN pg_catalog.pg_class c ON c.oid = a.attrelid
  JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace
WHERE a.atttypid = 16020 AND c.relkind IN ('r', 'v', 'm', 'p')
  AND has_table_privilege(c.oid, 'SELECT');
GRANT SELECT, INSERT, UPDATE, DELETE ON @schema@.geometry_columns TO PUBLIC;

-- Tools still maintain this view as the table that it was in PostGIS 1. A user's own table of that
-- name gets no trigger.
CREATE TRIGGER ignore_change INSTEAD OF INSERT OR UPDATE OR DELETE ON @schema@.geometry_columns
FOR EACH ROW EXECUTE FUNCTION @schema@._postgis_ignore_change();

-- Returns a table's qualified name. An empty schema stands for the search path.
CREATE FUNCTION @schema@._postgis_table(schema_name text, table_name text) RETURNS text
LANGUAGE sql STABLE AS $$
SELECT format('%s.%I', relnamespace::regnamespace, relname) FROM pg_catalog.pg_class
WHERE oid = concat(quote_ident(nullif(schema_name, '')) || '.', quote_ident(table_name))::regclass $$;

CREATE FUNCTION @schema@._postgis_modifier(target text, column_name text) RETURNS int
LANGUAGE plpgsql STABLE AS $$
DECLARE modifier int;
BEGIN
  SELECT atttypmod INTO modifier FROM pg_catalog.pg_attribute
  WHERE attrelid = target::regclass AND attname = column_name AND atttypid = 16020;
  IF NOT FOUND THEN
    RAISE '% has no geometry column %', target, quote_ident(column_name);
  END IF;
  RETURN modifier;
END $$;

CREATE FUNCTION @schema@.find_srid(varchar, varchar, varchar) RETURNS int
LANGUAGE sql STABLE STRICT AS $$
SELECT postgis_typmod_srid(@schema@._postgis_modifier(@schema@._postgis_table($1, $2), $3)) $$;

CREATE FUNCTION @schema@.addgeometrycolumn(schema_name varchar, table_name varchar, column_name varchar,
  new_srid int, new_type varchar, new_dim int, use_typmod bool DEFAULT true) RETURNS text LANGUAGE plpgsql STRICT AS $$
DECLARE target text := @schema@._postgis_table(schema_name, table_name);
BEGIN
  IF new_dim NOT IN (2, 3) OR new_type ILIKE '%M' OR NOT use_typmod THEN
    RAISE feature_not_supported USING MESSAGE = 'M coordinates and use_typmod = false are not supported';
  END IF;
  IF new_srid > 0 AND NOT EXISTS (SELECT FROM @schema@.spatial_ref_sys WHERE srid = new_srid) THEN
    RAISE 'SRID % is not in spatial_ref_sys', new_srid;
  END IF;
  EXECUTE format('ALTER TABLE %s ADD COLUMN %I geometry(%I, %s)', target, column_name,
    CASE new_dim WHEN 3 THEN rtrim(new_type, 'Zz') || 'Z' ELSE new_type END, new_srid);
  RETURN format('%s.%s SRID:%s TYPE:%s DIMS:%s ', target, column_name, greatest(new_srid, 0), new_type, new_dim);
END $$;

CREATE FUNCTION @schema@.addgeometrycolumn(catalog_name varchar, schema_name varchar,
  table_name varchar, column_name varchar,
  new_srid int, new_type varchar, new_dim int, use_typmod bool DEFAULT true) RETURNS text LANGUAGE sql STRICT AS $$
SELECT @schema@.addgeometrycolumn(schema_name, table_name, column_name, new_srid, new_type, new_dim, use_typmod) $$;

CREATE FUNCTION @schema@.addgeometrycolumn(table_name varchar, column_name varchar,
  new_srid int, new_type varchar, new_dim int, use_typmod bool DEFAULT true) RETURNS text LANGUAGE sql STRICT AS $$
SELECT @schema@.addgeometrycolumn(''::varchar, table_name, column_name, new_srid, new_type, new_dim, use_typmod) $$;

CREATE FUNCTION @schema@.dropgeometrycolumn(schema_name varchar, table_name varchar, column_name varchar)
RETURNS text LANGUAGE plpgsql STRICT AS $$
DECLARE target text := @schema@._postgis_table(schema_name, table_name);
BEGIN
  PERFORM @schema@._postgis_modifier(target, column_name);
  EXECUTE format('ALTER TABLE %s DROP COLUMN %I', target, column_name);
  RETURN format('%s.%s effectively removed.', target, column_name);
END $$;

CREATE FUNCTION @schema@.dropgeometrycolumn(catalog_name varchar, schema_name varchar,
  table_name varchar, column_name varchar) RETURNS text LANGUAGE sql STRICT AS $$
SELECT @schema@.dropgeometrycolumn(schema_name, table_name, column_name) $$;

CREATE FUNCTION @schema@.dropgeometrycolumn(table_name varchar, column_name varchar) RETURNS text LANGUAGE sql STRICT AS $$
SELECT @schema@.dropgeometrycolumn(''::varchar, table_name, column_name) $$;

CREATE FUNCTION @schema@.updategeometrysrid(schema_name varchar, table_name varchar, column_name varchar,
  new_srid int) RETURNS text LANGUAGE plpgsql STRICT AS $$
DECLARE target text := @schema@._postgis_table(schema_name, table_name);
BEGIN
  EXECUTE format('ALTER TABLE %s ALTER %I TYPE geometry(%s, %s) USING st_setsrid(%2$I, %4$s)', target,
    column_name, postgis_typmod_type(@schema@._postgis_modifier(target, column_name)), new_srid);
  RETURN format('%s.%s SRID changed to %s', target, column_name, greatest(new_srid, 0));
END $$;

CREATE FUNCTION @schema@.updategeometrysrid(catalog_name varchar, schema_name varchar,
  table_name varchar, column_name varchar,
  new_srid int) RETURNS text LANGUAGE sql STRICT AS $$
SELECT @schema@.updategeometrysrid(schema_name, table_name, column_name, new_srid) $$;

CREATE FUNCTION @schema@.updategeometrysrid(table_name varchar, column_name varchar,
  new_srid int) RETURNS text LANGUAGE sql STRICT AS $$
SELECT @schema@.updategeometrysrid(''::varchar, table_name, column_name, new_srid) $$;

-- The planner's samples have no bounds, so this reads the table.
CREATE FUNCTION @schema@.st_estimatedextent(text, text, text) RETURNS box2d
LANGUAGE plpgsql STABLE STRICT AS $$
DECLARE extent box2d;
BEGIN
  EXECUTE format('SELECT st_extent(%I::geometry) FROM %s', $3, @schema@._postgis_table($1, $2)) INTO extent;
  RETURN extent;
END $$;

CREATE FUNCTION @schema@.st_estimatedextent(text, text) RETURNS box2d LANGUAGE sql STABLE STRICT AS $$
SELECT @schema@.st_estimatedextent('', $1, $2) $$;
