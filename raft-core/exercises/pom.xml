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

  <artifactId>raft-exercises</artifactId>
  <description>Exercises that are cut out of the Raft core, and their judge.</description>

  <properties>
    <raftkv.module>io.raftkv.raft.exercise</raftkv.module>
    <!-- Not a library. -->
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <maven.source.skip>true</maven.source.skip>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.raftkv</groupId>
      <artifactId>raft-core</artifactId>
    </dependency>
    <dependency>
      <groupId>io.raftkv</groupId>
      <artifactId>jepsen-lite-model-checker</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>org.ow2.asm</groupId>
      <artifactId>asm-tree</artifactId>
      <version>9.9.1</version>
    </dependency>
    <!-- The judge runs the rules' tests. -->
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <exclusions>
        <exclusion>
          <groupId>net.bytebuddy</groupId>
          <artifactId>byte-buddy</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
      </resource>
      <!-- The project that a student gets. -->
      <resource>
        <directory>src/main/template</directory>
        <targetPath>io/raftkv/raft/exercise/project</targetPath>
        <filtering>true</filtering>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-resources-plugin</artifactId>
        <executions>
          <execution>
            <!-- The rest of that project. As resources of this module, an IDE would take these directories away from raft-core. -->
            <id>core-and-its-tests</id>
            <phase>process-resources</phase>
            <goals>
              <goal>copy-resources</goal>
            </goals>
            <configuration>
              <outputDirectory>${project.build.outputDirectory}</outputDirectory>
              <resources>
                <resource>
                  <directory>../src/main/java</directory>
                  <targetPath>io/raftkv/raft/exercise/project/src/main/java</targetPath>
                  <includes>
                    <include>io/raftkv/raft/core/*.java</include>
                  </includes>
                </resource>
                <resource>
                  <directory>../testkit/src/main/java</directory>
                  <targetPath>io/raftkv/raft/exercise/project/src/test/java</targetPath>
                  <includes>
                    <include>io/raftkv/raft/world/*.java</include>
                  </includes>
                </resource>
                <resource>
                  <directory>../src/test/java</directory>
                  <targetPath>io/raftkv/raft/exercise/project/src/test/java</targetPath>
                  <includes>
                    <include>io/raftkv/raft/core/*.java</include>
                  </includes>
                  <!-- These need other libraries, or examine the project's own text instead of what a core does. -->
                  <excludes>
                    <exclude>**/ConfigurationTest.java</exclude>
                    <exclude>**/CoreSchedulePropertyTest.java</exclude>
                    <exclude>**/Event.java</exclude>
                    <exclude>**/KnownBugsTest.java</exclude>
                    <exclude>**/PaperTablesTest.java</exclude>
                    <exclude>**/RaftConfigTest.java</exclude>
                    <exclude>**/RulesTest.java</exclude>
                    <exclude>**/ScheduledCluster.java</exclude>
                  </excludes>
                </resource>
              </resources>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <!-- The judge has its own compiled copy of the tests, so a check compiles only the core. -->
            <id>rule-tests</id>
            <phase>process-classes</phase>
            <goals>
              <goal>testCompile</goal>
            </goals>
            <configuration>
              <skip>false</skip>
              <proc>none</proc>
              <compileSourceRoots>
                <compileSourceRoot>${project.build.outputDirectory}/io/raftkv/raft/exercise/project/src/test/java</compileSourceRoot>
              </compileSourceRoots>
              <testIncludes>
                <testInclude>io/raftkv/raft/core/*.java</testInclude>
              </testIncludes>
              <compilerArgs combine.children="append">
                <arg>-implicit:none</arg>
                <!-- The class path names target/test-classes, which does not exist yet. -->
                <arg>-Xlint:-path</arg>
              </compilerArgs>
              <useIncrementalCompilation>false</useIncrementalCompilation>
              <outputDirectory>${project.build.outputDirectory}/io/raftkv/raft/exercise/rule-tests</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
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
