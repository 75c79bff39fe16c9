package io.raftkv.raft.explorer;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A program that takes the picture of the page in the manual. Run it in the directory of this module after {@code
 * raft-core/bin/explorer}.
 */
final class Picture {

    /** Five servers after a crash: S3 asks for votes, and a command of the former leader is on two disks. */
    private static final String RUN =
            "5.t2.d1.d2.d3.d4.d6.d7.d8.d9.d10.d11.d12.d13.d15.d16.d17.d18.d19.d20.d21.d22.d24.d25.d26.d27.d28.d29.d30.d31.d32.d33.d34"
                    + ".d35.p2.d36.d37.d38.d39.d41.d42.d43.d44.d45.d46.d47.d48.d49.d50.d51.d52.p2.d54.x2.t3.d59.d61.d62.d64.d65.d66.d67.d69";

    private Picture() {}

    public static void main(String[] arguments) throws IOException {
        try (var browser = new Browser(Files.createTempDirectory("browser"))) {
            browser.resize(1280, 800);
            browser.open(Path.of("target/page/explorer.html").toUri() + "#" + RUN);
            Files.write(Path.of("explorer.png"), browser.picture());
        }
    }
}
