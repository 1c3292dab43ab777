package dev.varve.server.redis.dump;

/// The bytes that start a value or another record of an RDB file.
final class Codes {
  static final int STRING = 0;
  static final int LIST = 1;
  static final int SET = 2;
  static final int TEXT_ZSET = 3;
  static final int HASH = 4;
  static final int ZSET = 5;
  static final int EARLY_MODULE = 6;
  static final int MODULE = 7;
  static final int ZIPMAP_HASH = 9;
  static final int ZIPLIST_LIST = 10;
  static final int INTEGER_SET = 11;
  static final int ZIPLIST_ZSET = 12;
  static final int ZIPLIST_HASH = 13;
  static final int ZIPLISTS_LIST = 14;
  static final int STREAM_5_0 = 15;
  static final int PACKED_HASH = 16;
  static final int PACKED_ZSET = 17;
  static final int PACKED_LIST = 18;
  static final int STREAM_7_0 = 19;
  static final int PACKED_SET = 20;
  static final int STREAM = 21;
  static final int VALKEY_EXPIRING_HASH = 22;
  static final int REDIS_EXPIRING_HASH = 24;
  static final int REDIS_PACKED_EXPIRING_HASH = 25;

  static final int STREAM_8_6 = 26;
  static final int STREAM_8_8 = 27;

  static final int SLOT_SIZES = 0xf4;
  static final int LIBRARY = 0xf5;
  static final int MODULE_DATA = 0xf7;
  static final int IDLE_TIME = 0xf8;
  static final int FREQUENCY = 0xf9;
  static final int PROPERTY = 0xfa;
  static final int DATABASE_SIZES = 0xfb;
  static final int EXPIRY_MILLIS = 0xfc;
  static final int EXPIRY_SECONDS = 0xfd;
  static final int DATABASE = 0xfe;
  static final int END = 0xff;

  /// The oldest format versions that have a feature. Stating them lets older Redis servers read the
  /// data.
  static final int BASIC_VERSION = 8;

  static final int LIBRARY_VERSION = 10;
  static final int STREAM_VERSION = 11;
  static final int EXPIRING_HASH_VERSION = 80;

  /// The time of a field that does not expire.
  static final long NO_EXPIRY = -1;

  private Codes() {}
}
