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

  <artifactId>jepsen-lite-selftest</artifactId>
  <name>jepsen-lite-selftest</name>
  <description>Checks, sequences and injected bugs that test only this project's server, client and library.</description>

  <properties>
    <raftkv.module>io.raftkv.jepsen.selftest</raftkv.module>
    <skipTests>${raftkv.skip.tester}</skipTests>
    <raftkv.test.order>reversealphabetical</raftkv.test.order>
    <raftkv.it.jvms>1C</raftkv.it.jvms>
    <!-- Not a library. -->
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <maven.source.skip>true</maven.source.skip>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.raftkv</groupId>
      <artifactId>jepsen-lite</artifactId>
    </dependency>
    <dependency>
      <groupId>io.raftkv</groupId>
      <artifactId>kvctl</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <!-- bin/jepsen-lite runs the class path of this module. -->
    <dependency>
      <groupId>io.raftkv</groupId>
      <artifactId>jepsen-lite-lessons</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>io.raftkv</groupId>
      <artifactId>raft-course</artifactId>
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
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- Otherwise each violation that a test provokes would be added to the page of the job. -->
          <excludedEnvironmentVariables>GITHUB_STEP_SUMMARY</excludedEnvironmentVariables>
          <systemPropertyVariables>
            <!-- On a busy machine, programs take long to start. -->
            <raftkv.jepsen.patience>600</raftkv.jepsen.patience>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <executions>
          <execution>
            <id>default</id>
            <phase>${raftkv.slow.it.phase}</phase>
          </execution>
        </executions>
        <configuration>
          <!-- Otherwise each violation that a test provokes would be added to the page of the job. -->
          <excludedEnvironmentVariables>GITHUB_STEP_SUMMARY</excludedEnvironmentVariables>
          <systemPropertyVariables>
            <!-- On a busy machine, servers take long to start. -->
            <raftkv.jepsen.patience>600</raftkv.jepsen.patience>
            <raftkv.jepsen.server>${project.basedir}/../../kv-server/target</raftkv.jepsen.server>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>compiled-tests</id>
      <activation>
        <property>
          <name>!maven.test.skip</name>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>io.raftkv</groupId>
          <artifactId>jepsen-lite</artifactId>
          <version>${project.version}</version>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
