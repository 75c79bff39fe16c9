package io.raftkv.server.auth;

import static org.assertj.core.api.Assertions.assertThat;

import at.favre.lib.crypto.bcrypt.BCrypt;
import io.raftkv.client.proto.etcdserverpb.AuthStatusResponse;
import io.raftkv.client.proto.etcdserverpb.AuthUserAddRequest;
import io.raftkv.server.SimulatedMember;
import io.raftkv.server.config.TokenSettings;
import io.raftkv.server.mvcc.KvError;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.proto.InternalRequest;
import java.security.SecureRandom;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LoginsTest {

    private final SimulatedMember member = new SimulatedMember();
    private final Passwords passwords = new Passwords(BCrypt.MIN_COST, new SecureRandom());

    @Test
    void loginDuringWhichAuthenticationIsDisabledIsRefusedWithThatReason() throws KvException {
        Users.usual().forEach(this::apply);
        var bob = AuthUserAddRequest.newBuilder().setName("bob").setHashedPassword(passwords.hash("secret"));
        apply(InternalRequest.newBuilder().setUserAdd(bob));
        var checkOfPassword = new CompletableFuture<Runnable>();
        var logins = new Logins(
                member.replicated(),
                member.store(),
                new PasswordWorker(passwords, checkOfPassword::complete),
                Tokens.of(TokenSettings.Simple.DEFAULT),
                new Random(1));

        var login = logins.authenticate("bob", "secret");
        Runnable check = member.await(checkOfPassword);
        apply(Users.disable());
        check.run();

        assertThat(member.refusal(login)).isEqualTo(KvError.AUTH_NOT_ENABLED);
    }

    private void apply(InternalRequest.Builder request) {
        member.await(member.replicated().proposeAsCaller(request.build(), AuthStatusResponse.class));
    }
}
