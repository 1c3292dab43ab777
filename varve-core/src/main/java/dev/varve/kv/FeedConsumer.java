package dev.varve.kv;

/// A registered change-feed consumer.
///
/// @param name its name
/// @param position the last commit it acknowledged
public record FeedConsumer(String name, long position) {}
