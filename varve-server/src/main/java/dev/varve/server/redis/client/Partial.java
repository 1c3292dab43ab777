package dev.varve.server.redis.client;

import dev.varve.kv.UsageException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Objects;

/// Implements an interface with an object that has only some of its methods. The others throw
/// [UsageException], since they need the store's directory.
record Partial(Object target) implements InvocationHandler {
  static <T> T of(Class<T> type, Object target) {
    return type.cast(
        Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, new Partial(target)));
  }

  static Object targetOf(Object proxy) {
    return ((Partial) Proxy.getInvocationHandler(proxy)).target;
  }

  @Override
  public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
    try {
      return target
          .getClass()
          .getMethod(method.getName(), method.getParameterTypes())
          .invoke(target, arguments);
    } catch (InvocationTargetException e) {
      throw Objects.requireNonNull(e.getCause());
    } catch (NoSuchMethodException e) {
      if (!method.isDefault()) {
        throw unavailable(e);
      }
    }
    try {
      return InvocationHandler.invokeDefault(proxy, method, arguments);
    } catch (UnsupportedOperationException e) {
      throw unavailable(e);
    }
  }

  private static UsageException unavailable(Exception cause) {
    return new UsageException(
        "this operation is not available on a running server; stop it and use -d DIR", cause);
  }
}
