package dev.varve.compatibility;

import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.GenericDeclaration;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Describes what callers and implementers can rely on in a class. Each line is one such fact and
/// starts with the class, so an incompatible change removes a line.
final class PublicApi {
  static final String FILE = "api.txt";
  static final String ABSTRACT = " [abstract]";

  private PublicApi() {}

  /// Returns the current signatures of the classes in `released` that still exist and are public.
  static Set<String> current(Collection<String> released) throws IllegalAccessException {
    Set<String> lines = new TreeSet<>();
    for (String name : owners(released)) {
      try {
        Class<?> type = load(name);
        if (isPublic(type)) {
          describe(type).forEach(line -> lines.add(shorten(line)));
        }
      } catch (ClassNotFoundException _) {
        // The comparison reports its members as removed.
      }
    }
    return lines;
  }

  /// Returns the differences that would break a caller or an implementer of `released`.
  static List<String> breaks(Collection<String> released, Collection<String> current) {
    Set<String> old = Set.copyOf(released);
    List<String> breaks = new ArrayList<>();
    for (String line : released) {
      if (!current.contains(line) && !current.contains(line.replace(ABSTRACT, ""))) {
        breaks.add("removed: " + line);
      }
    }
    for (String line : current) {
      if (line.endsWith(ABSTRACT)
          && old.contains(owner(line) + " extensible")
          && !old.contains(line)) {
        breaks.add("needs a default: " + line);
      }
    }
    return breaks;
  }

  static Class<?> load(String name) throws ClassNotFoundException {
    return Class.forName(PublicTypes.PREFIX + name, false, PublicApi.class.getClassLoader());
  }

  static List<String> describe(Class<?> type) throws IllegalAccessException {
    List<String> lines = new ArrayList<>(List.of(type.isInterface() ? "interface" : "class"));
    boolean extensible = !Modifier.isFinal(type.getModifiers()) && !type.isSealed();
    if (extensible) {
      lines.add("extensible");
    }
    if (!Modifier.isAbstract(type.getModifiers())) {
      lines.add("concrete");
    }
    if (type.getTypeParameters().length > 0) {
      lines.add("generic " + bounds(type));
    }
    for (Type base : type.getGenericInterfaces()) {
      lines.add("implements " + base.getTypeName());
    }
    List<Member> members = new ArrayList<>(List.of(type.getConstructors()));
    members.addAll(List.of(type.getFields()));
    members.addAll(List.of(type.getMethods()));
    for (Class<?> base = type; base != null && base != Object.class; base = base.getSuperclass()) {
      if (base != type) {
        lines.add("extends " + base.getName());
      }
      if (extensible && isOwn(base)) {
        Stream.<Member[]>of(
                base == type ? base.getDeclaredConstructors() : new Member[0],
                base.getDeclaredFields(),
                base.getDeclaredMethods())
            .flatMap(Stream::of)
            .filter(member -> Modifier.isProtected(member.getModifiers()))
            .forEach(members::add);
      }
    }
    for (Member member : members) {
      lines.addAll(member instanceof Field field ? describe(field) : describe((Executable) member));
    }
    return lines.stream().map(line -> type.getName() + " " + line).toList();
  }

  private static List<String> describe(Field field) throws IllegalAccessException {
    // Callers inline primitive constants, so their values are part of the API.
    boolean constant = field.getType().isPrimitive() && Modifier.isStatic(field.getModifiers());
    return List.of(
        head(field, field.getGenericType())
            + (constant && field.trySetAccessible() ? " = " + field.get(null) : ""));
  }

  private static List<String> describe(Executable member) {
    boolean isAbstract = Modifier.isAbstract(member.getModifiers());
    if (!(isAbstract || isOwn(member.getDeclaringClass()))
        || member.getName().matches("equals|hashCode|toString")) {
      return List.of();
    }
    String signature =
        (member instanceof Method method
                ? head(method, method.getGenericReturnType())
                : access(member) + "new")
            + list(member.getGenericParameterTypes());
    Type[] thrown = member.getExceptionTypes();
    List<String> lines = new ArrayList<>();
    lines.add(
        signature
            + (thrown.length == 0 ? "" : " throws " + list(thrown))
            + (isAbstract ? ABSTRACT : ""));
    if (member.isVarArgs()) {
      lines.add(signature + " has varargs");
    }
    if (member.getTypeParameters().length > 0) {
      lines.add(signature + " is generic " + bounds(member));
    }
    return lines;
  }

  private static String head(Member member, Type type) {
    return access(member)
        + (Modifier.isStatic(member.getModifiers()) ? "static " : "")
        + type.getTypeName()
        + " "
        + member.getName();
  }

  private static String access(Member member) {
    return Modifier.isProtected(member.getModifiers()) ? "protected " : "";
  }

  private static String bounds(GenericDeclaration declaration) {
    return Stream.of(declaration.getTypeParameters())
        .map(variable -> list(variable.getBounds()))
        .collect(Collectors.joining());
  }

  private static String list(Type[] types) {
    return Stream.of(types).map(Type::getTypeName).collect(Collectors.joining(", ", "(", ")"));
  }

  private static boolean isOwn(Class<?> type) {
    return type.getName().startsWith(PublicTypes.PREFIX);
  }

  static boolean isPublic(Class<?> type) {
    return type == null
        || (Modifier.isPublic(type.getModifiers()) && isPublic(type.getEnclosingClass()));
  }

  static Set<String> owners(Collection<String> lines) {
    return lines.stream().map(PublicApi::owner).collect(Collectors.toCollection(TreeSet::new));
  }

  private static String owner(String line) {
    return line.substring(0, line.indexOf(' '));
  }

  static String shorten(String line) {
    return line.replace(PublicTypes.PREFIX, "").replace("java.lang.", "");
  }
}
