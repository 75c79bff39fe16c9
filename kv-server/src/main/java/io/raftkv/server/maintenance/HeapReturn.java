package io.raftkv.server.maintenance;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.stream.Stream;

/**
 * Returns the heap that a load has left behind to the operating system. The collector shrinks the heap only when it runs, so
 * an idle server would keep it all. The JVM's own periodic collection would instead cost an idle server time forever.
 *
 * <p>Does nothing unless the JVM runs with G1 and {@code -XX:+ExplicitGCInvokesConcurrent}, as the start script asks. The
 * collection would otherwise pause the server. One thread must call {@link #look}.
 */
public final class HeapReturn {

    /** A server counts as idle if it has not needed a collection for this long. */
    public static final Duration BETWEEN_LOOKS = Duration.ofSeconds(10);

    /** Less growth is not worth a collection. */
    private static final long NOTABLE_BYTES = 64 << 20;

    private static final String LEAST_FREE = "MinHeapFreeRatio";
    private static final String MAX_FREE = "MaxHeapFreeRatio";

    /** The heap, as far as it matters here. */
    interface Heap {
        /** The bytes that it takes from the operating system. */
        long size();

        /** The number of collections so far. */
        long collections();

        /** Collects, and keeps little free space. Blocks. */
        void shrink();
    }

    private final Heap heap;
    private long smallestSize;
    private long collections = -1;

    HeapReturn(Heap heap) {
        this.heap = heap;
        this.smallestSize = heap.size();
    }

    /** For the heap of this process. */
    public static HeapReturn ofThisProcess() {
        return new HeapReturn(new JvmHeap());
    }

    /** Shrinks the heap if it has grown and the server is idle. Returns true, to be called again. */
    public boolean look() {
        smallestSize = Math.min(smallestSize, heap.size());
        if (heap.collections() == collections && heap.size() > smallestSize + NOTABLE_BYTES) {
            heap.shrink();
            smallestSize = heap.size();
        }
        collections = heap.collections();
        return true;
    }

    private static final class JvmHeap implements Heap {
        @Override
        public long size() {
            return Runtime.getRuntime().totalMemory();
        }

        @Override
        public long collections() {
            return ManagementFactory.getGarbageCollectorMXBeans().stream()
                    .mapToLong(GarbageCollectorMXBean::getCollectionCount)
                    .sum();
        }

        /** The ratios hold only for this collection, because a busy server needs the free space. */
        @Override
        public void shrink() {
            var jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
            if (!Stream.of("UseG1GC", "ExplicitGCInvokesConcurrent")
                    .allMatch(flag -> Boolean.parseBoolean(jvm.getVMOption(flag).getValue()))) {
                return;
            }
            String least = jvm.getVMOption(LEAST_FREE).getValue();
            String most = jvm.getVMOption(MAX_FREE).getValue();
            jvm.setVMOption(LEAST_FREE, "0");
            jvm.setVMOption(MAX_FREE, "20");
            try {
                System.gc();
            } finally {
                jvm.setVMOption(MAX_FREE, most);
                jvm.setVMOption(LEAST_FREE, least);
            }
        }
    }
}
