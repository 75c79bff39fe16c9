package example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.junit.LocalCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class WorkerTest {
    @RegisterExtension
    final LocalCluster cluster = new LocalCluster();

    @Test
    void formerHolderOfTheLockCannotPublish() {
        try (var a = new Worker(cluster.endpoints("A")); var b = new Worker(cluster.endpoints("B"))) {
            a.lock();
            cluster.isolate("A");
            b.lock(); // returns when the lease of A has expired
            b.publish("B");
            cluster.heal();
            a.publish("A");

            assertEquals("B", b.result());
        }
    }
}
