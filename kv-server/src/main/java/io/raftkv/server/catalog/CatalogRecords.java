package io.raftkv.server.catalog;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.raftkv.server.proto.StoredAssignment;
import io.raftkv.server.proto.StoredKeyspace;
import io.raftkv.server.proto.StoredMachine;
import io.raftkv.server.proto.StoredRate;
import io.raftkv.server.store.BigEndian;
import io.raftkv.server.store.DamagedStoreException;
import io.raftkv.server.store.ReadView;
import io.raftkv.server.store.Space;
import io.raftkv.server.store.StoreTransaction;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;

/** The catalog in {@link Space#META}: the last id that it has issued, and one record for each keyspace, machine and rate. */
public final class CatalogRecords {
    private static final byte[] LAST_ID = "catalog".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] KEYSPACE = "catalog-keyspace/".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] MACHINE = "catalog-machine/".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] RATE = "catalog-rate/".getBytes(StandardCharsets.US_ASCII);

    private CatalogRecords() {}

    /** The catalog in a view. */
    public static Catalog read(ReadView view) {
        var keyspaces = new TreeMap<Long, Keyspace>();
        view.records(KEYSPACE, (key, value) -> decode(parse(StoredKeyspace.parser(), value)))
                .forEach(keyspace -> keyspaces.put(keyspace.group(), keyspace));
        var machines = new TreeMap<Long, Machine>();
        view.records(MACHINE, (key, value) -> decode(parse(StoredMachine.parser(), value)))
                .forEach(machine -> machines.put(machine.id(), machine));
        var rates = new TreeMap<Long, Integer>();
        view.records(RATE, (key, value) -> parse(StoredRate.parser(), value))
                .forEach(stored -> rates.put(stored.getGroup(), stored.getRate()));
        byte[] lastId = view.get(Space.META, LAST_ID);
        return new Catalog(
                lastId == null ? Catalog.FIRST_GROUP : BigEndian.getLong(lastId, 0), keyspaces, machines, rates);
    }

    /** Writes what differs between the stored catalog and the next one. */
    public static void replace(StoreTransaction transaction, Catalog stored, Catalog next) {
        if (next.lastId() != stored.lastId()) {
            transaction.put(Space.META, LAST_ID, BigEndian.of(next.lastId()));
        }
        replace(transaction, KEYSPACE, stored.keyspacesByGroup(), next.keyspacesByGroup(), (id, its) -> encode(its));
        replace(transaction, MACHINE, stored.machinesById(), next.machinesById(), (id, its) -> encode(its));
        replace(transaction, RATE, stored.ratesByGroup(), next.ratesByGroup(), CatalogRecords::encode);
    }

    private static <T> void replace(
            StoreTransaction transaction,
            byte[] prefix,
            Map<Long, T> stored,
            Map<Long, T> next,
            BiFunction<Long, T, MessageLite> encode) {
        for (long id : stored.keySet()) {
            if (!next.containsKey(id)) {
                transaction.delete(Space.META, BigEndian.append(prefix, id));
            }
        }
        next.forEach((id, value) -> {
            if (!value.equals(stored.get(id))) {
                transaction.put(
                        Space.META,
                        BigEndian.append(prefix, id),
                        encode.apply(id, value).toByteArray());
            }
        });
    }

    private static StoredKeyspace encode(Keyspace keyspace) {
        var stored = StoredKeyspace.newBuilder()
                .setGroup(keyspace.group())
                .setName(keyspace.name())
                .setWantedReplicas(keyspace.wantedReplicas())
                .setQuotaBytes(keyspace.quotaBytes())
                .setLeader(keyspace.leader())
                .setTerm(keyspace.term())
                .setPreferred(keyspace.preferred())
                .setCopiesAuth(keyspace.copiesAuth())
                .setOrigin(keyspace.origin());
        keyspace.initialMembers()
                .forEach((server, machine) -> stored.addFounders(
                        StoredAssignment.newBuilder().setServer(server).setMachine(machine)));
        for (Assignment replica : keyspace.replicas()) {
            stored.addReplicas(StoredAssignment.newBuilder()
                    .setServer(replica.server())
                    .setMachine(replica.machine())
                    .setStage(StoredAssignment.Stage.valueOf(replica.stage().name()))
                    .setTrouble(replica.trouble())
                    .setWhyLeaving(replica.whyLeaving())
                    .setByHand(replica.byHand()));
        }
        return stored.build();
    }

    private static StoredMachine encode(Machine machine) {
        return StoredMachine.newBuilder()
                .setId(machine.id())
                .setHasReported(machine.hasReported())
                .setFailureDomain(machine.failureDomain())
                .setRoomBytes(machine.roomBytes())
                .setHealth(StoredMachine.Health.valueOf(machine.health().name()))
                .setDraining(machine.draining())
                .setShrinks(machine.shrinks())
                .build();
    }

    private static StoredRate encode(long group, int rate) {
        return StoredRate.newBuilder().setGroup(group).setRate(rate).build();
    }

    private static Keyspace decode(StoredKeyspace stored) {
        var initialMembers = new TreeMap<Long, Long>();
        stored.getFoundersList()
                .forEach(initialMember -> initialMembers.put(initialMember.getServer(), initialMember.getMachine()));
        return new Keyspace(
                stored.getGroup(),
                stored.getName(),
                stored.getWantedReplicas(),
                stored.getQuotaBytes(),
                initialMembers,
                stored.getReplicasList().stream().map(CatalogRecords::decode).toList(),
                stored.getLeader(),
                stored.getTerm(),
                stored.getPreferred(),
                stored.getCopiesAuth(),
                stored.getOrigin());
    }

    private static Assignment decode(StoredAssignment stored) {
        return new Assignment(
                stored.getServer(),
                stored.getMachine(),
                Assignment.Stage.valueOf(stored.getStage().name()),
                stored.getTrouble(),
                stored.getWhyLeaving(),
                stored.getByHand());
    }

    static Machine decode(StoredMachine stored) {
        return new Machine(
                stored.getId(),
                stored.getHasReported(),
                stored.getFailureDomain(),
                stored.getRoomBytes(),
                Machine.Health.valueOf(stored.getHealth().name()),
                stored.getDraining(),
                stored.getShrinks());
    }

    private static <T> T parse(Parser<T> parser, byte[] record) {
        try {
            return parser.parseFrom(record);
        } catch (InvalidProtocolBufferException e) {
            throw new DamagedStoreException("the store is damaged: a record of the catalog cannot be read", e);
        }
    }
}
