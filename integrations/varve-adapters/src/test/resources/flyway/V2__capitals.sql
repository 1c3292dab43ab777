CREATE FUNCTION capitalize() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  NEW.name := upper(NEW.name);
  RETURN NEW;
END $$;
CREATE TRIGGER capitalize BEFORE INSERT ON lake FOR EACH ROW EXECUTE FUNCTION capitalize();
INSERT INTO lake (name, kind) VALUES ('Van', 'salt');
