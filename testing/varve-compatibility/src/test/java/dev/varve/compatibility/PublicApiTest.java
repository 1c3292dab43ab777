package dev.varve.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Shows that the API check reports each kind of incompatible change, and no compatible one.
public final class PublicApiTest {
  public abstract static class Released {
    public static final int LIMIT = 1;

    public Released(int size) {}

    public void removed() {}

    public void widened(int value) {}

    public void throwing() {}

    public void varargs(String... words) {}

    public <T> void bounded(T value) {}

    protected void hook() {}

    public void becomesAbstract() {}

    public abstract void gainsBody();
  }

  public abstract static class Changed {
    public static final int LIMIT = 2;

    public Changed(long size) {}

    public void widened(long value) {}

    public void throwing() throws IOException {}

    public void varargs(String[] words) {}

    public <T extends Number> void bounded(T value) {}

    void hook() {}

    public abstract void becomesAbstract();

    public void gainsBody() {}

    public void added() {}
  }

  public interface Plugin {
    void run();
  }

  public interface LargerPlugin {
    void run();

    void required();

    default void optional() {}
  }

  @Test
  void changed_members_are_reported() throws Exception {
    assertEquals(
        List.of(
            "needs a default: A void becomesAbstract() [abstract]",
            "removed: A new(int)",
            "removed: A protected void hook()",
            "removed: A static int LIMIT = 1",
            "removed: A void becomesAbstract()",
            "removed: A void bounded(T) is generic (Object)",
            "removed: A void removed()",
            "removed: A void throwing()",
            "removed: A void varargs(String[]) has varargs",
            "removed: A void widened(int)"),
        breaks(Released.class, Changed.class));
  }

  @Test
  void new_interface_methods_need_defaults() throws Exception {
    assertEquals(
        List.of("needs a default: A void required() [abstract]"),
        breaks(Plugin.class, LargerPlugin.class));
  }

  @Test
  void missing_and_hidden_classes_are_reported() throws Exception {
    List<String> released = List.of("kv.Missing class", "compatibility.Waits class");
    assertEquals(
        List.of("removed: kv.Missing class", "removed: compatibility.Waits class"),
        PublicApi.breaks(released, PublicApi.current(released)));
  }

  private static List<String> breaks(Class<?> released, Class<?> current) throws Exception {
    return PublicApi.breaks(describe(released), describe(current)).stream().sorted().toList();
  }

  private static List<String> describe(Class<?> type) throws Exception {
    return PublicApi.describe(type).stream()
        .map(line -> PublicApi.shorten(line.replace(type.getName(), "A")))
        .toList();
  }
}
