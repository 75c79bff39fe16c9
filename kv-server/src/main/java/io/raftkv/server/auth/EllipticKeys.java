package io.raftkv.server.auth;

import io.raftkv.common.tls.Identity;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.interfaces.ECPrivateKey;
import java.security.spec.ECFieldFp;
import java.security.spec.ECPoint;
import java.security.spec.ECPublicKeySpec;
import javax.crypto.KeyAgreement;

/** Computes the public keys of elliptic curves, for which Java has no method. */
final class EllipticKeys {

    private EllipticKeys() {}

    /**
     * The public key that belongs to a private one: the generator of the curve, multiplied by the private key.
     *
     * @throws GeneralSecurityException if Java does not support the curve
     */
    static PublicKey publicKeyOf(ECPrivateKey key) throws GeneralSecurityException {
        var parameters = key.getParams();
        var factory = KeyFactory.getInstance("EC");
        // A key agreement multiplies the other side's public key by our private key, and returns x of the result.
        var agreement = KeyAgreement.getInstance("ECDH");
        agreement.init(key);
        agreement.doPhase(factory.generatePublic(new ECPublicKeySpec(parameters.getGenerator(), parameters)), true);
        var x = new BigInteger(1, agreement.generateSecret());

        var curve = parameters.getCurve();
        var prime = ((ECFieldFp) curve.getField()).getP();
        var square = x.pow(3).add(curve.getA().multiply(x)).add(curve.getB());
        // This is a square root because dividing the primes of these curves by 4 leaves 3. The other root is its
        // negative.
        var y = square.modPow(prime.add(BigInteger.ONE).shiftRight(2), prime);
        var one = factory.generatePublic(new ECPublicKeySpec(new ECPoint(x, y), parameters));
        return Identity.belongTogether(key, one)
                ? one
                : factory.generatePublic(new ECPublicKeySpec(new ECPoint(x, prime.subtract(y)), parameters));
    }
}
