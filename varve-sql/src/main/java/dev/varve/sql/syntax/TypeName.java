package dev.varve.sql.syntax;

import java.util.List;

/// A type as written, in lower case with single spaces: `double precision`, or `decimal` with the
/// arguments 10 and 2.
public record TypeName(String name, List<Integer> arguments, int position) {}
