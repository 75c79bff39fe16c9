package io.raftkv.server.tls;

import io.raftkv.common.tls.Identity;
import io.raftkv.server.tls.Draft.Signed;
import io.raftkv.server.tls.TlsCase.Role;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Generates the cases. They have new keys each time, but the same names. After a change, record etcd's verdicts again. */
final class TlsCases {

    /** The names that must lead to 127.0.0.1. The first is also the result of the reverse lookup. */
    static final List<String> HOST_NAMES = List.of(
            "kv1.example.test",
            "kv1.example.test.",
            "KV1.Example.Test",
            "kv_1.example.test",
            "a.kv1.example.test",
            "example.test",
            "kv1",
            "kv_1",
            "kv-",
            "localhost");

    static final String HOST = HOST_NAMES.getFirst();
    static final String NAMES = "DNS:" + HOST + ",IP:127.0.0.1";

    private static final String TLS_1_3 = "TLSv1.3";
    private static final Set<Role> ALL = EnumSet.allOf(Role.class);
    private static final Set<Role> CHECKED = EnumSet.range(Role.CLIENT, Role.PEER_OUT);

    private final List<TlsCase> cases = new ArrayList<>();
    private final Signed root = new Draft("CN=root").ca().selfSigned();

    private TlsCases() {}

    static List<TlsCase> all() {
        var generator = new TlsCases();
        generator.names();
        generator.keys();
        generator.properties();
        generator.chains();
        generator.constraints();
        return generator.cases;
    }

    private void names() {
        var hosts = Stream.concat(HOST_NAMES.stream(), Stream.of("127.0.0.1", "::ffff:127.0.0.1"))
                .toList();
        var leaves = new LinkedHashMap<String, Draft>();
        for (var names : List.of(
                "DNS:kv1",
                "DNS:kv_1",
                "DNS:kv-",
                "DNS:kv1.example.test",
                "DNS:KV1.EXAMPLE.TEST",
                "DNS:kv1.example.test.",
                "DNS:kv_1.example.test",
                "DNS:*",
                "DNS:*.test",
                "DNS:*.example.test",
                "DNS:kv*.example.test",
                "DNS:*.*.example.test",
                "DNS:kv1.*.test",
                "DNS:127.0.0.1",
                "DNS:other.test,DNS:kv1",
                "DNS:,DNS:kv1",
                "DNS:kv1:2379,DNS:kv1",
                "IP:127.0.0.1",
                "IP:::ffff:127.0.0.1",
                "IP:2001:db8::1",
                "IP:192.0.2.1",
                "IP:192.0.2.1,DNS:kv1",
                "URI:spiffe://example.test/kv1",
                "URI:kv1,DNS:kv1",
                "email:kv1@example.test")) {
            leaves.put("names " + names, new Draft("CN=leaf").names(names));
        }
        leaves.put("only CN=kv1", new Draft("CN=kv1").noCa());
        leaves.put("only CN=127.0.0.1", new Draft("CN=127.0.0.1").noCa());
        leaves.put("CN=kv1 with names IP:127.0.0.1", new Draft("CN=kv1").names("IP:127.0.0.1"));
        leaves.put("no subject with names DNS:kv1", new Draft("").names("DNS:kv1"));
        leaves.forEach((name, draft) -> {
            var leaf = draft.signedBy(root);
            add(name, HOST, TLS_1_3, EnumSet.complementOf(EnumSet.of(Role.SERVER, Role.PEER_OUT)), List.of(root), leaf);
            for (var host : hosts) {
                add(name + " at " + host, host, TLS_1_3, EnumSet.of(Role.SERVER, Role.PEER_OUT), List.of(root), leaf);
            }
        });
        for (var host : HOST_NAMES) {
            add("asked for " + host, host, TLS_1_3, Set.of(Role.OWN_SERVER), List.of(root), leaf().signedBy(root));
        }
    }

    private void keys() {
        for (var type :
                List.of("P-256", "P-384", "P-521", "RSA-1024", "RSA-2048", "RSASSA-PSS-2048", "Ed25519", "Ed448")) {
            var keys = Draft.keys(type);
            for (var protocol : List.of("TLSv1.2", TLS_1_3)) {
                var name = "key " + type + " in " + protocol;
                add(name, HOST, protocol, ALL, List.of(root), leaf().with(keys).signedBy(root));
                if (type.equals("P-256") || type.equals("RSA-2048")) {
                    var leaf = leaf().with(keys).keyUsage("keyEncipherment,dataEncipherment");
                    add(name + " without digitalSignature", HOST, protocol, ALL, List.of(root), leaf.signedBy(root));
                }
            }
        }
        for (var signer : List.of(
                "P-384 SHA1 SHA256 SHA512",
                "RSA-512 SHA256",
                "RSA-1024 SHA256",
                "RSA-2048 MD5 SHA1 SHA256 SHA512 PSS",
                "Ed25519 SHA512")) {
            var words = List.of(signer.split(" "));
            var draft = new Draft("CN=root").ca().with(Draft.keys(words.getFirst()));
            var ca = draft.selfSigned();
            for (var digest : words.subList(1, words.size())) {
                var name = words.getFirst() + " and " + digest;
                add(
                        "signed with " + name,
                        CHECKED,
                        List.of(ca),
                        leaf().digest(digest).signedBy(ca));
                add(
                        "root self-signed with " + name,
                        CHECKED,
                        List.of(draft.digest(digest).selfSigned()),
                        leaf().signedBy(ca));
            }
        }
    }

    /** Gives each property to each certificate of a chain. */
    private void properties() {
        var properties = new LinkedHashMap<String, UnaryOperator<Draft>>();
        for (var usage : List.of(
                "digitalSignature",
                "keyEncipherment",
                "keyAgreement",
                "keyCertSign",
                "cRLSign",
                "digitalSignature,keyCertSign")) {
            properties.put("keyUsage " + usage, draft -> draft.keyUsage(usage));
        }
        for (var usage : List.of("serverAuth", "clientAuth", "serverAuth,clientAuth", "any", "codeSigning", "msSGC")) {
            properties.put("extendedKeyUsage " + usage, draft -> draft.extendedKeyUsage(usage));
        }
        properties.put("expired", draft -> draft.days(-2, -1));
        properties.put("not valid yet", draft -> draft.days(1, 2));
        properties.put("CA:TRUE", Draft::ca);
        properties.put("CA:FALSE", Draft::noCa);
        properties.put("pathlen 0", draft -> draft.ca(0));
        properties.put("pathlen 1", draft -> draft.ca(1));
        properties.put("SHA-1", draft -> draft.digest("SHA1"));
        properties.put("nsCertType server", draft -> draft.extension("2.16.840.1.113730.1.1", false, "03020640"));
        properties.put("nsCertType client", draft -> draft.extension("2.16.840.1.113730.1.1", false, "03020780"));
        properties.put("unknown extension", draft -> draft.extension("2.999.1", false, "0500"));
        properties.put("unknown critical extension", draft -> draft.extension("2.999.1", true, "0500"));
        properties.put("critical policy", draft -> draft.extension("2.5.29.32", true, "300730050603883702"));
        properties.put("requireExplicitPolicy", draft -> draft.extension("2.5.29.36", true, "3003800100"));
        properties.forEach((name, property) -> {
            add("leaf " + name, ALL, List.of(root), property.apply(leaf()).signedBy(root));
            var own = property.apply(leaf()).selfSigned();
            add("trusted self-signed leaf " + name, CHECKED, List.of(own), own);
            forEachCa(name, property, leaf());
        });
        forEachCa("without basicConstraints", draft -> new Draft("CN=plain").keyUsage("keyCertSign"), leaf());
        forEachCa("of version 1", draft -> new Draft("CN=old"), leaf());
        add("leaf of version 1", ALL, List.of(root), new Draft("CN=old").signedBy(root));
    }

    private void forEachCa(String name, UnaryOperator<Draft> property, Draft leaf) {
        var top = property.apply(new Draft("CN=top").ca()).selfSigned();
        var belowTop = new Draft("CN=intermediate").ca().signedBy(top);
        var intermediate = property.apply(new Draft("CN=intermediate").ca()).signedBy(root);
        add("root " + name, CHECKED, List.of(top), leaf.signedBy(belowTop), belowTop);
        add("intermediate " + name, CHECKED, List.of(root), leaf.signedBy(intermediate), intermediate);
        add("trusted intermediate " + name, CHECKED, List.of(intermediate), leaf.signedBy(intermediate));
    }

    private void chains() {
        var upper = new Draft("CN=upper").ca().signedBy(root);
        var lower = new Draft("CN=lower").ca().signedBy(upper);
        var leaf = leaf().signedBy(lower);
        var certificates = Map.of(
                "leaf", leaf,
                "lower", lower,
                "upper", upper,
                "root", root,
                "other", new Draft("CN=other").ca().selfSigned(),
                "namesake", new Draft("CN=root").ca().selfSigned(),
                "expired-root",
                        new Draft("CN=root").ca().with(root.keys()).days(-2, -1).selfSigned(),
                "expired-lower",
                        new Draft("CN=lower")
                                .ca()
                                .with(lower.keys())
                                .days(-2, -1)
                                .signedBy(upper),
                "server-lower",
                        new Draft("CN=lower")
                                .ca()
                                .with(lower.keys())
                                .extendedKeyUsage("serverAuth")
                                .signedBy(upper));
        for (var presented : List.of(
                "",
                "lower",
                "upper",
                "lower upper",
                "upper lower",
                "lower upper root",
                "root upper lower",
                "lower lower upper",
                "other lower upper",
                "lower upper expired-root",
                "expired-lower lower upper",
                "server-lower lower upper")) {
            for (var trusted : List.of("root", "upper", "lower", "leaf", "other")) {
                addChain(certificates, "leaf " + presented, trusted, trusted.equals("root") ? ALL : CHECKED);
            }
        }
        for (var trusted :
                List.of("namesake", "namesake root", "expired-root root", "root expired-root", "expired-lower root")) {
            addChain(certificates, "leaf lower upper", trusted, CHECKED);
        }
        add("untrusted self-signed leaf", CHECKED, List.of(root), leaf().selfSigned());
        add(
                "leaf with the subject of its CA",
                ALL,
                List.of(root),
                new Draft("CN=root").names(NAMES).signedBy(root));
        var forger =
                leaf().noCa().constraints("permitted;DNS:example.test", false).signedBy(root);
        add(
                "signed by a leaf with name constraints",
                CHECKED,
                List.of(root),
                new Draft("CN=forged").names(NAMES).signedBy(forger),
                forger);
        var limited = new Draft("CN=upper").ca(0).with(upper.keys()).signedBy(root);
        add("intermediate below one with pathlen 0", CHECKED, List.of(root), leaf, lower, limited);
        var constrained = new Draft("CN=lower")
                .ca()
                .with(lower.keys())
                .constraints("permitted;DNS:example.test", true)
                .signedBy(upper);
        add("constrained intermediate below another", CHECKED, List.of(root), leaf, constrained, upper);
        add("constrained intermediate below one with pathlen 0", CHECKED, List.of(root), leaf, constrained, limited);
        add(
                "constrained intermediate of an untrusted root",
                CHECKED,
                List.of(certificates.get("namesake")),
                leaf,
                constrained,
                upper);
        var renewed = new Draft("CN=root")
                .ca()
                .with(root.keys())
                .extension("2.5.29.14", false, "040101")
                .selfSigned();
        add(
                "root renewed with another key identifier",
                CHECKED,
                List.of(renewed),
                leaf().extension("2.5.29.35", false, "3003800102").signedBy(root));
    }

    private void addChain(Map<String, Signed> certificates, String presented, String trusted, Set<Role> roles) {
        add(
                "chain " + presented.strip() + ", trusting " + trusted,
                roles,
                Stream.of(trusted.split(" ")).map(certificates::get).toList(),
                Stream.of(presented.split(" ")).map(certificates::get).toArray(Signed[]::new));
    }

    private void constraints() {
        for (var constraints : List.of(
                "permitted;DNS:example.test",
                "permitted;DNS:.example.test",
                "permitted;DNS:EXAMPLE.test",
                "permitted;DNS:kv1.example.test",
                "permitted;DNS:.kv1.example.test",
                "permitted;DNS:ample.test",
                "permitted;DNS:other.test,permitted;DNS:example.test",
                "excluded;DNS:example.test",
                "excluded;DNS:.example.test",
                "excluded;DNS:other.test",
                "excluded;DNS:",
                "permitted;DNS:",
                "permitted;DNS:test,excluded;DNS:kv1.example.test",
                "permitted;IP:127.0.0.0/255.0.0.0",
                "permitted;IP:10.0.0.0/255.0.0.0",
                "permitted;IP:2001:db8::/ffff:ffff::",
                "excluded;IP:127.0.0.0/255.0.0.0",
                "excluded;IP:0.0.0.0/0.0.0.0",
                "excluded;IP:::/::",
                "permitted;email:example.test",
                "permitted;dirName:CN=leaf")) {
            forEachCa(constraints, draft -> draft.constraints(constraints, true), leaf());
        }
        for (var constraints : List.of(
                "permitted;DNS:other.test",
                "permitted;DNS:other.test,permitted;URI:",
                "permitted;DNS:example.test,permitted;URI:,permitted;email:",
                "permitted;dirName:O=other")) {
            forEachCa("not critical " + constraints, draft -> draft.constraints(constraints, false), leaf());
        }
        var constraints =
                "permitted;DNS:example.test,permitted;email:example.test,permitted;URI:.example.test,excluded;DNS:secret.example.test";
        for (var names : List.of(
                "DNS:kv_1.example.test",
                "DNS:*.kv1.example.test",
                "DNS:*.example.test",
                "DNS:localhost",
                "DNS:localhost,URI:kv1",
                "email:ann@example.test",
                "email:ann@other.test",
                "URI:spiffe://a.example.test/kv1",
                "URI:spiffe://other.test/kv1")) {
            forEachCa(
                    "constrained, names " + names,
                    draft -> draft.constraints(constraints, true),
                    leaf().names(NAMES + "," + names));
        }
        for (var subject : List.of("CN=ann", "CN=other.test")) {
            forEachCa(
                    "constrained, only " + subject,
                    draft -> draft.constraints(constraints, true),
                    new Draft(subject).noCa());
        }
    }

    private static Draft leaf() {
        return new Draft("CN=leaf").names(NAMES);
    }

    private void add(String name, Set<Role> roles, List<Signed> trusted, Signed... chain) {
        add(name, HOST, TLS_1_3, roles, trusted, chain);
    }

    private void add(
            String name, String host, String protocol, Set<Role> roles, List<Signed> trusted, Signed... chain) {
        var identity =
                new Identity(certificates(List.of(chain)), chain[0].keys().getPrivate());
        cases.add(new TlsCase(name, identity, certificates(trusted), host, protocol, roles));
    }

    private static List<X509Certificate> certificates(List<Signed> signed) {
        return signed.stream().map(Signed::certificate).toList();
    }
}
