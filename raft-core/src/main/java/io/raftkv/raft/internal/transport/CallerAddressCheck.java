package io.raftkv.raft.internal.transport;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.NetUtil;
import io.netty.util.ReferenceCountUtil;
import io.raftkv.common.tls.CertificateNames;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/**
 * Closes a connection whose certificate names only other hosts than the caller's, so a stolen key is useless elsewhere. A
 * certificate without host names and addresses is valid everywhere. This handler follows the TLS handler, and holds back the
 * caller's data until the check has passed.
 */
final class CallerAddressCheck extends ChannelInboundHandlerAdapter {
    private final SslHandler tls;
    private final Consumer<String> onRefusal;
    private final List<Object> held = new ArrayList<>();

    /** @param onRefusal called by the event loop with the reason */
    CallerAddressCheck(SslHandler tls, Consumer<String> onRefusal) {
        this.tls = tls;
        this.onRefusal = onRefusal;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        tls.handshakeFuture().addListener(handshake -> {
            if (handshake.isSuccess()) {
                check(context);
            }
        });
    }

    private void check(ChannelHandlerContext context) throws SSLPeerUnverifiedException {
        var certificate = (X509Certificate) tls.engine().getSession().getPeerCertificates()[0];
        var caller = ((InetSocketAddress) context.channel().remoteAddress()).getAddress();
        context.channel().config().setAutoRead(false);
        var _ = CompletableFuture.supplyAsync(() -> fits(certificate, caller, HostLookup.SYSTEM), HostLookup.OWN_THREAD)
                .exceptionally(failure -> false)
                .thenAcceptAsync(fits -> finish(context, fits), context.executor());
    }

    /** Whether a certificate may be used from this address. May block for many seconds. */
    static boolean fits(X509Certificate certificate, InetAddress caller, HostLookup lookup) {
        var addresses = CertificateNames.addresses(certificate);
        var names = CertificateNames.dnsNames(certificate);
        return (addresses.isEmpty() && names.isEmpty())
                || addresses.stream()
                        .anyMatch(each -> isSame(NetUtil.createInetAddressFromIpAddressString(each), caller))
                || names.stream().anyMatch(name -> !name.startsWith("*") && leadsTo(name, caller, lookup))
                || (!names.isEmpty() && hasName(names, caller.getCanonicalHostName()));
    }

    /** As in etcd, a wildcard here stands for any number of labels, because the reverse names of pods have several. */
    private static boolean hasName(List<String> names, String reverseName) {
        var host = reverseName.toLowerCase(Locale.ROOT);
        return NetUtil.createByteArrayFromIpAddressString(host) == null // the lookup has found a name
                && names.stream()
                        .map(name -> name.toLowerCase(Locale.ROOT))
                        .anyMatch(name -> name.startsWith("*.") ? host.endsWith(name.substring(1)) : host.equals(name));
    }

    private static boolean leadsTo(String name, InetAddress caller, HostLookup lookup) {
        try {
            return Arrays.stream(lookup.addresses(name)).anyMatch(address -> isSame(address, caller));
        } catch (UnknownHostException unknown) {
            return false;
        }
    }

    /** Loopback addresses are all alike, because a local program can connect from any of them. */
    private static boolean isSame(@Nullable InetAddress named, InetAddress caller) {
        return named != null && (named.equals(caller) || (named.isLoopbackAddress() && caller.isLoopbackAddress()));
    }

    private void finish(ChannelHandlerContext context, boolean fits) {
        if (!context.channel().isActive()) {
            return;
        }
        if (!fits) {
            onRefusal.accept("its certificate is not for the address from which it connects; add that address to the"
                    + " certificate, or set --peer-skip-client-san-verification on this server");
            var _ = context.close();
            return;
        }
        var messages = List.copyOf(held);
        held.clear();
        context.channel().config().setAutoRead(true);
        context.pipeline().remove(this);
        messages.forEach(context::fireChannelRead);
        context.fireChannelReadComplete();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        held.add(message);
    }

    /** Not passed on, because a decoder that has received nothing would ask for more. */
    @Override
    public void channelReadComplete(ChannelHandlerContext context) {}

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        held.forEach(ReferenceCountUtil::release);
    }
}
