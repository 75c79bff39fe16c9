package io.raftkv.server.observe;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** {@code /version}: the version of etcd's API, which clients look for, and this program's version and commit. */
public final class VersionPage implements HttpPage {

    private static final int OK = 200;

    private final HttpAnswer answer;

    /**
     * A page with constant content.
     *
     * @param api the version of etcd's API, such as {@code 3.6.0}
     * @param own this program's version
     * @param commit the commit from which it was built
     */
    public VersionPage(String api, String own, String commit) {
        this.answer = HttpAnswer.json(
                OK,
                "{\"etcdserver\":\"%1$s\",\"etcdcluster\":\"%1$s\",\"storage\":\"%1$s\",\"raftkv\":\"%2$s\",\"commit\":\"%3$s\"}"
                        .formatted(JsonString.escape(api), JsonString.escape(own), JsonString.escape(commit)));
    }

    @Override
    public CompletionStage<HttpAnswer> answer(String query) {
        return CompletableFuture.completedFuture(answer);
    }
}
