package io.raftkv.interleaving;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;

/** Implements interfaces of which a test needs only a few methods. */
public final class Stubs {

    private Stubs() {}

    /** An object that passes the calls of the interface's methods to the handler. */
    public static <T> T proxy(Class<T> type, InvocationHandler handler) {
        InvocationHandler withIdentity = (self, method, arguments) -> switch (method.getName()) {
            case "equals" -> self == arguments[0];
            case "hashCode" -> 0;
            case "toString" -> type.getSimpleName();
            default -> handler.invoke(self, method, arguments);
        };
        return type.cast(Proxy.newProxyInstance(Stubs.class.getClassLoader(), new Class<?>[] {type}, withIdentity));
    }
}
