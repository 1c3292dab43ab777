package dev.varve.cli.command;

import java.util.function.Function;

/// A subcommand's name, and the constructor of its picocli class.
public record Subcommand(String name, Function<VarveCommand, Object> factory) {}
