package io.raftkv.client.ctl.apply;

import io.raftkv.client.Credentials;
import io.raftkv.client.Endpoint;
import io.raftkv.client.KeyspaceList;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvException;
import io.raftkv.client.Member;
import io.raftkv.client.MemberStatus;
import io.raftkv.client.RequestRefusedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The cluster that a run changes. It stays within reach although the run may remove the members at the given endpoints,
 * enable authentication, or change its own password. For one thread; the methods fail like requests.
 *
 * <p>A member's client URL, such as {@code localhost}, may lead to another cluster from here. So no change is sent there
 * before that member has answered at it.
 */
final class ManagedCluster implements MemberPlan.Members, AutoCloseable {

    private static final String WRONG_PASSWORD = "authentication failed";

    /** What a member says about itself. */
    record State(Member member, Endpoint endpoint, MemberStatus status) {}

    /**
     * How a removal waits for the replicas on its machine.
     *
     * @param timeout begins a wait
     * @param progress receives the reason for waiting whenever it changes
     */
    record Draining(Supplier<Reconciler.WaitPolicy> timeout, Consumer<String> progress) {}

    private final ApplyCommand.Connector connector;
    private final List<Endpoint> given;
    private final Draining draining;
    private KvClient client;
    private List<Endpoint> endpoints;

    /** Null for the user of the command line, or none. */
    private @Nullable Credentials login;

    ManagedCluster(List<Endpoint> endpoints, ApplyCommand.Connector connector, Draining draining) {
        this.draining = draining;
        this.connector = connector;
        this.given = endpoints;
        this.endpoints = endpoints;
        this.client = connector.connect(endpoints, null);
    }

    /** Looks at the cluster, and returns all steps that it needs. They are valid until the next call. */
    List<PlannedChange> plan(Declaration declared) {
        logIn(declared.rootLogin());
        var steps = new ArrayList<>(new SpacePlan(declared, this).steps());
        steps.addAll(AuthPlan.of(declared, client.auth(), this::logsIn));
        var members = declared.members();
        if (members == null) {
            return steps;
        }
        var ofMembers = MemberPlan.of(members, this);
        steps.addAll(ofMembers);
        // A file that fits none of the members is for another cluster, whose users would be as wrong here.
        return ofMembers.contains(MemberPlan.OTHER_CLUSTER) ? ofMembers : steps;
    }

    /** Becomes the root of the file if the present user is refused. */
    private void logIn(@Nullable Credentials root) {
        if (root == null || root.equals(login)) {
            return;
        }
        try {
            client.auth().roles();
        } catch (RequestRefusedException refused) {
            if (!logsIn(root)) {
                throw new UnfitFileException(
                        refused.getMessage() + ", and the file's password of root is refused; to change that password,"
                                + " give the old one with --user");
            }
            reconnect(endpoints, root);
        }
    }

    private void reconnect(List<Endpoint> others, @Nullable Credentials user) {
        var former = client;
        client = connector.connect(others, user);
        endpoints = others;
        login = user;
        former.close();
    }

    private boolean logsIn(Credentials user) {
        try (var other = connector.connect(endpoints, user)) {
            other.auth().rolesOf(user.user());
            return true;
        } catch (RequestRefusedException refused) {
            if (refused.getMessage().contains(WRONG_PASSWORD)) {
                return false;
            }
            throw refused;
        }
    }

    KvClient client() {
        return client;
    }

    /** Leaves out the members that do not answer. */
    List<State> states(List<Member> members) {
        return members.stream()
                .flatMap(member -> places(member).stream()
                        .map(at -> state(member, at))
                        .filter(Objects::nonNull)
                        .limit(1))
                .toList();
    }

    /** A replica of a keyspace without ports of its own has no URL, but answers at its machine. */
    private List<Endpoint> places(Member member) {
        return member.endpoint().map(List::of).orElse(keyspace().isEmpty() ? List.of() : given);
    }

    /** The name of the keyspace; empty for the first one. */
    String keyspace() {
        return connector.keyspace().equals("default") ? "" : connector.keyspace();
    }

    private @Nullable State state(Member member, Endpoint endpoint) {
        try (var direct = connector.connect(List.of(endpoint), login)) {
            var status = direct.status(endpoint);
            return status.header().memberId() == member.id() ? new State(member, endpoint, status) : null;
        } catch (KvException silent) {
            return null;
        }
    }

    void defragment(State member) {
        Endpoint endpoint = member.endpoint();
        connector.onWholeStore(
                List.of(endpoint), login, "defragmenting " + endpoint, direct -> direct.defragment(endpoint));
    }

    void compactPhysically(long revision) {
        connector.onWholeStore(endpoints, login, "compacting", waiting -> waiting.compactPhysically(revision));
    }

    @Override
    public List<Member> list() {
        return client.memberList().members();
    }

    @Override
    public Set<Long> answering(List<Member> members) {
        return states(members).stream().map(state -> state.member().id()).collect(Collectors.toSet());
    }

    @Override
    public void add(List<String> peerUrls, Member.Role role) {
        client.memberAdd(peerUrls, role);
    }

    @Override
    public void promote(long id) {
        client.memberPromote(id);
    }

    /** Turns to the remaining members first, because this one may be the only one at the given endpoints. */
    @Override
    public void remove(long id) {
        var remaining =
                states(list().stream().filter(member -> member.id() != id).toList());
        reconnect(
                Stream.concat(remaining.stream().map(State::endpoint), given.stream())
                        .distinct()
                        .toList(),
                login);
        drain(id);
        client.memberRemove(id);
    }

    /** Waits while replicas can leave the machine. If others remain, the cluster refuses the removal, and says why. */
    private void drain(long id) {
        var left = movableKeyspaces(id);
        if (left.isEmpty()) {
            return;
        }
        client.keyspaces().drainToShrink(Long.toHexString(id));
        var timeout = draining.timeout().get();
        var told = List.<String>of();
        try {
            while (!left.isEmpty()) {
                if (!left.equals(told)) {
                    draining.progress()
                            .accept("wait for the replicas of " + String.join(", ", left) + " to leave member "
                                    + Long.toHexString(id) + "; 'kvctl keyspace status' shows how far they are");
                    told = left;
                }
                if (!timeout.pause()) {
                    return;
                }
                left = movableKeyspaces(id);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** The names of those that have a majority, and a replica on this machine. */
    private List<String> movableKeyspaces(long id) {
        try {
            return client.keyspaces().status().keyspaces().stream()
                    .filter(keyspace -> keyspace.condition() != KeyspaceList.Condition.NO_MAJORITY)
                    .filter(keyspace -> keyspace.replicas().stream().anyMatch(replica -> replica.machineId() == id))
                    .map(KeyspaceList.Keyspace::name)
                    .toList();
        } catch (RequestRefusedException refused) {
            if (refused.code().equals("UNIMPLEMENTED")) { // an etcd
                return List.of();
            }
            throw refused;
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
