package dev.varve.lua.value;

/// The values that Lua code can only compare.
public enum Userdata {
  /// `cjson.null`.
  NULL
}
