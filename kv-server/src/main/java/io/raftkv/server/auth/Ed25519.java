package io.raftkv.server.auth;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSProvider;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.jca.JCAContext;
import com.nimbusds.jose.util.Base64URL;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.Signature;
import java.security.interfaces.EdECPrivateKey;
import java.security.interfaces.EdECPublicKey;
import java.util.Set;

/**
 * Signatures with Ed25519 by Java's own implementation, because that of the token library needs another library.
 */
interface Ed25519 extends JWSProvider {

    @Override
    default Set<JWSAlgorithm> supportedJWSAlgorithms() {
        return Set.of(JWSAlgorithm.EdDSA);
    }

    @Override
    default JCAContext getJCAContext() {
        return new JCAContext();
    }

    private static Signature algorithm() throws GeneralSecurityException {
        return Signature.getInstance("Ed25519");
    }

    /** Signs tokens. */
    record Signer(EdECPrivateKey key) implements Ed25519, JWSSigner {

        @Override
        public Base64URL sign(JWSHeader header, byte[] content) throws JOSEException {
            try {
                var signature = algorithm();
                signature.initSign(key);
                signature.update(content);
                return Base64URL.encode(signature.sign());
            } catch (GeneralSecurityException e) {
                throw new JOSEException(e.getMessage(), e);
            }
        }
    }

    /**
     * Checks signatures without the public key, by signing again: the same content always gets the same signature (RFC
     * 8032).
     */
    record Repeater(Signer signer) implements Ed25519, JWSVerifier {

        @Override
        public boolean verify(JWSHeader header, byte[] content, Base64URL signed) throws JOSEException {
            return MessageDigest.isEqual(signer.sign(header, content).decode(), signed.decode());
        }
    }

    /** Checks signatures. */
    record Verifier(EdECPublicKey key) implements Ed25519, JWSVerifier {

        @Override
        public boolean verify(JWSHeader header, byte[] content, Base64URL signed) throws JOSEException {
            try {
                var signature = algorithm();
                signature.initVerify(key);
                signature.update(content);
                return signature.verify(signed.decode());
            } catch (GeneralSecurityException e) {
                throw new JOSEException(e.getMessage(), e);
            }
        }
    }
}
