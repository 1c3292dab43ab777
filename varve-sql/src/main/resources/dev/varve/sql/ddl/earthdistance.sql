-- The members of the extension earthdistance; see ExtensionScript. Its functions are built in.
CREATE DOMAIN @schema@.earth AS cube CONSTRAINT on_surface CHECK (
  cube_is_point(VALUE) AND cube_dim(VALUE) <= 3 AND abs((VALUE <-> '0') - earth()) < earth() / 1e6);
