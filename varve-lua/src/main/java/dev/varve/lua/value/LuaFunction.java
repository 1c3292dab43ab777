package dev.varve.lua.value;

/// A function written in Lua or in Java.
public abstract class LuaFunction extends HeapObject {}
