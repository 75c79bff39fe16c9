<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.raftkv</groupId>
    <artifactId>raft-kv</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>kv-server-junit</artifactId>
  <name>kv-server-junit</name>
  <description>A JUnit extension that gives a test a cluster with etcd's API, and faults.</description>

  <properties>
    <skipTests>${raftkv.skip.product}</skipTests>
    <raftkv.module>io.raftkv.junit</raftkv.module>
  </properties>

  <dependencies>
    <!-- Optional, so that its gRPC and Netty never meet those of the application. Its other jars are inside this one. -->
    <dependency>
      <groupId>io.raftkv</groupId>
      <artifactId>kv-server-cluster</artifactId>
      <scope>runtime</scope>
      <optional>true</optional>
    </dependency>
    <!-- Too large to be inside, with its libraries for 15 platforms. It has no dependencies. -->
    <dependency>
      <groupId>org.rocksdb</groupId>
      <artifactId>rocksdbjni</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>com.google.code.gson</groupId>
      <artifactId>gson</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>runtime-class-path</id>
            <phase>prepare-package</phase>
            <configuration>
              <outputDirectory>${project.build.outputDirectory}/META-INF/raft-kv</outputDirectory>
              <!-- Beside RocksDB, 5 MB that a server never loads: Google's APIs, and metrics in protobuf. -->
              <excludeArtifactIds>rocksdbjni,proto-google-common-protos,prometheus-metrics-exposition-formats</excludeArtifactIds>
            </configuration>
          </execution>
          <execution>
            <id>names-of-jars</id>
            <phase>prepare-package</phase>
            <configuration>
              <outputFile>${project.build.outputDirectory}/META-INF/raft-kv/class-path</outputFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <environmentVariables>
            <XDG_CACHE_HOME>${project.build.directory}/cache</XDG_CACHE_HOME>
            <!-- An application's setting, with which no server would start. -->
            <ETCD_CERT_FILE>no-such.crt</ETCD_CERT_FILE>
          </environmentVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
