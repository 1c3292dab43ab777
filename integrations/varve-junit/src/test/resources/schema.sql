-- Parts; their names are unique.
CREATE TABLE parts (id serial PRIMARY KEY, name text NOT NULL UNIQUE);
CREATE FUNCTION part_names() RETURNS text LANGUAGE plpgsql AS $$
BEGIN
  RETURN (SELECT string_agg(id || name, ' ' ORDER BY id) FROM parts);
END $$;
INSERT INTO parts VALUES (nextval('parts_id_seq'), 'gear');
