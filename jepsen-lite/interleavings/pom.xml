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

  <artifactId>jepsen-lite-interleavings</artifactId>
  <name>jepsen-lite-interleavings</name>
  <description>Tests of the classes that threads share, under Lincheck's scheduler, which needs a JVM of its own.</description>

  <properties>
    <skipTests>${raftkv.skip.tester}</skipTests>
    <!-- Only tests. -->
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <maven.source.skip>true</maven.source.skip>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <raftkv.test.jvms>1</raftkv.test.jvms>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.raftkv</groupId>
      <artifactId>kv-server</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.raftkv</groupId>
      <artifactId>kv-server-cluster</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.raftkv</groupId>
      <artifactId>kvctl</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.raftkv</groupId>
      <artifactId>raft-testkit</artifactId>
      <scope>test</scope>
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
      <groupId>org.jetbrains.lincheck</groupId>
      <artifactId>lincheck</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <compilerArgs combine.children="append">
            <!-- Byte Buddy's agent uses annotations that it does not ship. -->
            <arg>-Xlint:-classfile</arg>
            <!-- Maven puts target/classes on the class path, and a module with only tests has none. -->
            <arg>-Xlint:-path</arg>
          </compilerArgs>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>default-jar</id>
            <phase>none</phase>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!--
            Lincheck runs one thread at a time, and with more cores the others would spin. It keeps a tree of the schedules
            on the heap, attaches itself as an agent, and reads the fields of the JDK's lambdas.
          -->
          <argLine>
            ${raftkv.test.flags} -XX:ActiveProcessorCount=1 -Xmx4g
            -XX:+EnableDynamicAgentLoading -Djdk.attach.allowAttachSelf=true -Xshare:off
            --add-opens=java.base/java.util=ALL-UNNAMED
          </argLine>
          <systemPropertyVariables>
            <lincheck.logLevel>ERROR</lincheck.logLevel>
            <slf4j.provider>org.slf4j.helpers.NOP_FallbackServiceProvider</slf4j.provider>
            <slf4j.internal.verbosity>ERROR</slf4j.internal.verbosity>
          </systemPropertyVariables>
        </configuration>
        <executions>
          <execution>
            <id>default-test</id>
            <phase>${raftkv.slow.test.phase}</phase>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
