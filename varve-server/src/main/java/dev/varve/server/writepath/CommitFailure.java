package dev.varve.server.writepath;

/// Why the results of a batch must not be revealed.
///
/// @param outcomeUnknown whether its writes may still take effect
public record CommitFailure(Throwable cause, boolean outcomeUnknown) {}
