package io.raftkv.server.mvcc;

import io.raftkv.server.store.Cursor;
import io.raftkv.server.store.OrderedStore;
import io.raftkv.server.store.ReadView;
import io.raftkv.server.store.StoreTransaction;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Set;

/** Lets a test act before or after each call of a store, and of its views, transactions and cursors. */
final class InterceptedStore {
    private static final Set<Class<?>> PARTS = Set.of(ReadView.class, StoreTransaction.class, Cursor.class);

    /** Receives the name of the called method. What it throws reaches the caller. */
    interface Action {
        void at(String method) throws Exception;
    }

    private InterceptedStore() {}

    static OrderedStore before(OrderedStore store, Action action) {
        return (OrderedStore) intercept(OrderedStore.class, store, action, method -> {});
    }

    static OrderedStore after(OrderedStore store, Action action) {
        return (OrderedStore) intercept(OrderedStore.class, store, method -> {}, action);
    }

    private static Object intercept(Class<?> type, Object target, Action before, Action after) {
        return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
            before.at(method.getName());
            Object result;
            try {
                result = method.invoke(target, arguments);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
            after.at(method.getName());
            var returned = method.getReturnType();
            return PARTS.contains(returned) ? intercept(returned, result, before, after) : result;
        });
    }
}
