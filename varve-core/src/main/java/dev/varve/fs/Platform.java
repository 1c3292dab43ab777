package dev.varve.fs;

/// The operating systems that need different calls to make data durable.
enum Platform {
  /// Linux and other Unix systems: `msync` and `fsync` flush the drive's cache.
  UNIX,
  /// Only `F_FULLFSYNC` flushes the drive's cache, and only a channel's `force` issues it.
  MACOS,
  /// A directory cannot be opened as a channel, and a file sync may miss mapped pages.
  WINDOWS;

  static final Platform CURRENT = of(System.getProperty("os.name", ""));

  /// Returns the platform for a value of the `os.name` system property.
  static Platform of(String osName) {
    if (osName.startsWith("Windows")) {
      return WINDOWS;
    }
    return osName.startsWith("Mac") || osName.startsWith("Darwin") ? MACOS : UNIX;
  }
}
