<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- No parent: a project that imports this would also get the versions that the parent manages, such as JUnit's. -->
  <groupId>io.raftkv</groupId>
  <artifactId>raft-kv-bom</artifactId>
  <version>0.1.0-SNAPSHOT</version>
  <packaging>pom</packaging>

  <name>raft-kv-bom</name>
  <description>The libraries of raft-kv, all in one version: to be imported into dependencyManagement.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
      <distribution>repo</distribution>
    </license>
  </licenses>
  <!-- Maven Central asks for these. .ci/release puts the repository in place of OWNER/raft-kv. -->
  <url>https://github.com/OWNER/raft-kv</url>
  <scm>
    <url>https://github.com/OWNER/raft-kv</url>
    <connection>scm:git:https://github.com/OWNER/raft-kv.git</connection>
  </scm>
  <developers>
    <developer>
      <name>The raft-kv project</name>
      <url>https://github.com/OWNER/raft-kv</url>
    </developer>
  </developers>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.raftkv</groupId>
        <artifactId>raft-common</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftkv</groupId>
        <artifactId>raft-core</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftkv</groupId>
        <artifactId>kv-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftkv</groupId>
        <artifactId>kv-server</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftkv</groupId>
        <artifactId>jepsen-lite-checker</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftkv</groupId>
        <artifactId>jepsen-lite-model-checker</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftkv</groupId>
        <artifactId>kv-server-junit</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftkv</groupId>
        <artifactId>jepsen-lite</artifactId>
        <version>${project.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>
</project>
