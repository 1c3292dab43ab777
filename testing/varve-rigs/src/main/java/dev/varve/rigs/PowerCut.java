package dev.varve.rigs;

import dev.varve.kv.Durability;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// Ends processes by cutting the power of their disk: an ext4 file system in a file, which is shut
/// down without writing its journal, and mounted again. What was not synced is gone, as on a
/// machine whose plug was pulled.
///
/// Needs Linux, root, a loop device and `mkfs.ext4`.
///
/// @threads one at a time
final class PowerCut implements Ending, AutoCloseable {
  private static final long IMAGE_BYTES = 512L << 20;

  /** EXT4_IOC_SHUTDOWN, and the way of it that leaves the journal as it is on the disk. */
  private static final long SHUTDOWN = 0x8004587DL;

  private static final int WITHOUT_JOURNAL = 2;

  private final Path image;
  private final Path mounted;

  private PowerCut(Path image, Path mounted) {
    this.image = image;
    this.mounted = mounted;
  }

  /// Makes a file system in a directory. Answers null, and says why on standard output, where this
  /// machine does not allow it.
  static @Nullable PowerCut on(Path directory) throws IOException {
    Path image = directory.resolve("disk.img");
    Path mounted = Files.createDirectories(directory.resolve("disk"));
    try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
      file.setLength(IMAGE_BYTES);
    }
    PowerCut cut = new PowerCut(image, mounted);
    @Nullable String failure = Commands.failure("mkfs.ext4", "-q", "-F", image.toString());
    if (failure == null) {
      failure = Commands.failure(cut.mount());
    }
    if (failure != null) {
      System.out.println("power: skipped, no disk can be made here: " + failure);
      return null;
    }
    return cut;
  }

  private String[] mount() {
    // The journal is written when somebody syncs, not because time passes.
    return new String[] {"mount", "-o", "loop,commit=1000", "" + image, "" + mounted};
  }

  /// Where the disk is.
  Path directory() {
    return mounted;
  }

  @Override
  public String rig() {
    return "power";
  }

  /** Mostly one at which nothing may be lost: of the others a cut tells less. */
  @Override
  public Durability level(SplittableRandom random) {
    return switch (random.nextInt(8)) {
      case 0 -> Durability.NONE;
      case 1 -> Durability.PERIODIC;
      case 2, 3, 4 -> Durability.SYNC;
      default -> Durability.GROUP;
    };
  }

  @Override
  @SuppressWarnings("restricted") // Java has no other way to shut a file system down.
  public void strike() {
    Linker linker = Linker.nativeLinker();
    try (Arena arena = Arena.ofConfined()) {
      MethodHandle open =
          linker.downcallHandle(
              linker.defaultLookup().findOrThrow("open"),
              FunctionDescriptor.of(
                  ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.JAVA_INT),
              Linker.Option.firstVariadicArg(2));
      MethodHandle ioctl =
          linker.downcallHandle(
              linker.defaultLookup().findOrThrow("ioctl"),
              FunctionDescriptor.of(
                  ValueLayout.JAVA_INT,
                  ValueLayout.JAVA_INT,
                  ValueLayout.JAVA_LONG,
                  ValueLayout.ADDRESS),
              Linker.Option.firstVariadicArg(2));
      MethodHandle close =
          linker.downcallHandle(
              linker.defaultLookup().findOrThrow("close"),
              FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));
      int descriptor = (int) open.invokeExact(arena.allocateFrom("" + mounted), 0);
      MemorySegment way = arena.allocateFrom(ValueLayout.JAVA_INT, WITHOUT_JOURNAL);
      int result = (int) ioctl.invokeExact(descriptor, SHUTDOWN, way);
      int _ = (int) close.invokeExact(descriptor);
      if (result != 0) {
        throw new IllegalStateException("the file system in " + image + " was not shut down");
      }
    } catch (RuntimeException | Error e) {
      throw e;
    } catch (Throwable e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void restore() {
    Commands.run("umount", "" + mounted);
    Commands.run(mount());
  }

  @Override
  public boolean keeps(Durability level) {
    return level == Durability.SYNC || level == Durability.GROUP;
  }

  @Override
  public void close() throws IOException {
    Commands.run("umount", "" + mounted);
    Files.delete(image);
  }
}
