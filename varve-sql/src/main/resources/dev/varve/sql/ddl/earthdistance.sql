-- The members of the extension earthdistance; see ExtensionScript. Its functions are built in.
CREATE DOMAIN @schema@.earth AS cube
  CONSTRAINT not_point CHECK (cube_is_point(VALUE))
  CONSTRAINT not_3d CHECK (cube_dim(VALUE) <= 3)
  CONSTRAINT on_surface CHECK (abs((VALUE <-> '0') - earth()) < earth() / 1e6);
