package dev.varve.foreign;

import jetbrains.exodus.io.AbstractDataWriter;
import jetbrains.exodus.io.Block;
import jetbrains.exodus.io.DataReader;
import jetbrains.exodus.io.RemoveBlockType;

/// A writer for Xodus that writes nothing. Also when it only reads, Xodus notes who has the lock,
/// and cuts off what a kill left half written; here it does so in its own eyes only.
final class XodusReadOnlyWriter extends AbstractDataWriter {
  private final DataReader reader;

  XodusReadOnlyWriter(DataReader reader) {
    this.reader = reader;
  }

  private static UnsupportedOperationException refused() {
    return new UnsupportedOperationException("the source is read-only");
  }

  @Override
  public Block write(byte[] bytes, int offset, int length) {
    throw refused();
  }

  @Override
  public void removeBlock(long address, RemoveBlockType type) {
    throw refused();
  }

  @Override
  public void truncateBlock(long address, long length) {
    // What is behind the last commit is not looked at any more.
  }

  @Override
  public boolean lock(long timeout) {
    return true;
  }

  @Override
  public boolean release() {
    return true;
  }

  @Override
  public String lockInfo() {
    return "";
  }

  @Override
  protected void syncImpl() {}

  @Override
  protected void closeImpl() {}

  @Override
  protected void clearImpl() {
    throw refused();
  }

  @Override
  protected Block openOrCreateBlockImpl(long address, long length) {
    return reader.getBlocks(address).iterator().next();
  }
}
