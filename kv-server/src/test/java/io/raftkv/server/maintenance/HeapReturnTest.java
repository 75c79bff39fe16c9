package io.raftkv.server.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HeapReturnTest {
    private static final long MIB = 1 << 20;

    private static final class FakeHeap implements HeapReturn.Heap {
        long size = 64 * MIB;
        long collections;
        int shrinks;

        @Override
        public long size() {
            return size;
        }

        @Override
        public long collections() {
            return collections;
        }

        @Override
        public void shrink() {
            size = 200 * MIB;
            collections++;
            shrinks++;
        }
    }

    private final FakeHeap heap = new FakeHeap();
    private final HeapReturn heapReturn = new HeapReturn(heap);

    private void stayIdle() {
        for (int i = 0; i < 10; i++) {
            heapReturn.look();
        }
    }

    @Test
    void heapThatHasHardlyGrownIsLeftAlone() {
        heap.size = 100 * MIB;

        stayIdle();

        assertThat(heap.shrinks).isZero();
    }

    @Test
    void busyServerKeepsItsHeap() {
        heap.size = 512 * MIB;

        for (int i = 0; i < 10; i++) {
            heap.collections++;
            heapReturn.look();
        }

        assertThat(heap.shrinks).isZero();
    }

    @Test
    void heapShrinksOnceAfterEachLoadEvenIfItStaysLargerThanAtTheStart() {
        for (int loads = 1; loads <= 2; loads++) {
            heap.size = 512 * MIB;
            heap.collections += 100;

            stayIdle();

            assertThat(heap.shrinks).isEqualTo(loads);
        }
    }
}
