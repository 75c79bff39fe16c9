// Somebody else's project, built with Gradle: see the script beside it.
plugins { java }

repositories {
    mavenLocal()
    mavenCentral()
}

dependencies {
    implementation(platform("io.raftkv:raft-kv-bom:0.1.0-SNAPSHOT"))
    implementation("io.raftkv:" + property("library"))
    // As Spring's plugin for Gradle does, this also lowers versions.
    findProperty("bom")?.let { implementation(enforcedPlatform(it)) }

    testImplementation(platform("org.junit:junit-bom:5.12.2"))
    testImplementation("org.junit.jupiter:junit-jupiter")
    testImplementation("org.assertj:assertj-core:3.27.7")
    testImplementation("org.awaitility:awaitility:4.4.1")
    testImplementation("ch.qos.logback:logback-classic:1.5.20")
    testRuntimeOnly("org.junit.platform:junit-platform-launcher")
}

tasks.test { useJUnitPlatform() }
