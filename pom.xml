<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd"
         child.project.url.inherit.append.path="false">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.raftkv</groupId>
  <artifactId>raft-kv</artifactId>
  <version>0.1.0-SNAPSHOT</version>
  <packaging>pom</packaging>

  <name>raft-kv</name>
  <description>Raft as a library, and a replicated key-value store with etcd's API built on it.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
      <distribution>repo</distribution>
    </license>
  </licenses>
  <!-- Maven Central asks for these. .ci/release puts the repository in place of OWNER/raft-kv. -->
  <url>https://github.com/OWNER/raft-kv</url>
  <scm child.scm.url.inherit.append.path="false" child.scm.connection.inherit.append.path="false">
    <url>https://github.com/OWNER/raft-kv</url>
    <connection>scm:git:https://github.com/OWNER/raft-kv.git</connection>
  </scm>
  <developers>
    <developer>
      <name>The raft-kv project</name>
      <url>https://github.com/OWNER/raft-kv</url>
    </developer>
  </developers>

  <modules>
    <module>raft-core/common</module>
    <module>raft-core</module>
    <module>raft-core/testkit</module>
    <module>raft-core/playback</module>
    <module>raft-core/course</module>
    <module>raft-core/explorer</module>
    <module>kv-client</module>
    <module>kv-client/kvctl</module>
    <module>kv-server</module>
    <module>kv-server/cluster</module>
    <module>kv-server/junit</module>
    <module>jepsen-lite/checker</module>
    <module>jepsen-lite/model-checker</module>
    <module>jepsen-lite/interleavings</module>
    <module>jepsen-lite</module>
    <module>jepsen-lite/lessons</module>
    <module>jepsen-lite/selftest</module>
    <module>raft-core/exercises</module>
    <module>kv-server/distribution</module>
    <module>benchmarks</module>
    <module>.mvn/bom</module>
  </modules>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-11-01T00:00:00Z</project.build.outputTimestamp>
    <maven.compiler.release>25</maven.compiler.release>

    <protobuf.version>4.37.1</protobuf.version>
    <!-- Generated code refuses an older protobuf than its generator, and the BOMs of frameworks pin older ones. -->
    <protoc.version>4.29.0</protoc.version>
    <protoc-gen-grpc-java.version>1.83.1</protoc-gen-grpc-java.version>
    <!-- Later versions need a later Netty 4.1 than Spring Boot 3.5.7 pins. The stage "release" of .ci/run tests that. -->
    <grpc.version>1.85.1</grpc.version>
    <netty.version>4.2.22.Final</netty.version>
    <rocksdb.version>11.14.0</rocksdb.version>
    <micrometer.version>1.18.1</micrometer.version>
    <bcrypt.version>0.10.2</bcrypt.version>
    <nimbus-jose-jwt.version>10.11.1</nimbus-jose-jwt.version>
    <picocli.version>4.7.7</picocli.version>
    <asm.version>9.11.1</asm.version>
    <snakeyaml.version>2.7</snakeyaml.version>
    <slf4j.version>2.0.20</slf4j.version>
    <logback.version>1.6.10</logback.version>
    <jspecify.version>1.0.1</jspecify.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <jmh.version>1.37</jmh.version>

    <junit.version>6.1.3</junit.version>
    <jqwik.version>1.9.3</jqwik.version>
    <assertj.version>3.27.7</assertj.version>
    <awaitility.version>4.4.1</awaitility.version>
    <sqlite.version>3.55.0.0</sqlite.version>
    <archunit.version>1.5.1</archunit.version>
    <lincheck.version>3.7</lincheck.version>
    <jetcd.version>0.8.7</jetcd.version>

    <gson.version>2.15.0</gson.version>
    <errorprone.version>2.54.0</errorprone.version>
    <nullaway.version>0.14.3</nullaway.version>

    <!-- A module's tests belong to one stage of .ci/run, which skips those of the others. -->
    <raftkv.skip>false</raftkv.skip>
    <raftkv.skip.product>${raftkv.skip}</raftkv.skip.product>
    <raftkv.skip.tester>${raftkv.skip}</raftkv.skip.tester>
    <raftkv.skip.course>${raftkv.skip}</raftkv.skip.course>
    <raftkv.skip.manual>${raftkv.skip}</raftkv.skip.manual>
    <!-- -DskipTests skips the integration tests too, which failsafe by itself knows only as -DskipITs. -->
    <skipTests>${raftkv.skip.product}</skipTests>

    <!-- Against warnings about the native code and sun.misc.Unsafe in Netty, protobuf and RocksDB. Later JDKs may lack the second flag. -->
    <raftkv.jvm.flags>--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -XX:+IgnoreUnrecognizedVMOptions</raftkv.jvm.flags>

    <!--
      How the tests run: flags of their JVMs, and how many of these work side by side; 1C is one per processor. With the
      optimizing compiler they would take twice the processor time, because none of them runs for long. New servers do not
      wait 2 s for members of an earlier cluster; the tester's sequences test that wait in virtual time.
    -->
    <raftkv.test.flags>-ea -Xmx1g -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Draftkv.wait-for-members=false ${raftkv.jvm.flags}</raftkv.test.flags>
    <raftkv.test.jvms>1C</raftkv.test.jvms>
    <!-- Each module chooses the order in which its longest tests come early. Otherwise one processor waits for the last. -->
    <raftkv.test.order>alphabetical</raftkv.test.order>
    <raftkv.it.jvms>2C</raftkv.it.jvms>
    <!-- Which tests run, as an expression of JUnit's tags, whether their output goes to files, and whether each class gets a line. -->
    <raftkv.test.tags>!slow</raftkv.test.tags>
    <raftkv.test.quiet>true</raftkv.test.quiet>
    <raftkv.test.names>false</raftkv.test.names>
    <!-- "none" in a module that is not a program of the archive. -->
    <raftkv.class-path.phase>package</raftkv.class-path.phase>
    <!--
      "package" in a module whose test classes other modules use. These depend on them in a profile "compiled-tests", because
      -Dmaven.test.skip leaves no such jar.
    -->
    <raftkv.test-jar.phase>none</raftkv.test-jar.phase>
    <!-- For the steps of a module whose tests are all slow, which would start a JVM and print that it has found nothing. -->
    <raftkv.slow.test.phase>none</raftkv.slow.test.phase>
    <raftkv.slow.it.phase>none</raftkv.slow.it.phase>
    <!-- Most jars only name their modules, and have no module-info, with which Javadoc's plugin would want to begin. -->
    <raftkv.is-automatic-module>true</raftkv.is-automatic-module>
    <!-- A module's packages that are marked @Internal without having that name, to be left out of its Javadoc. -->
    <raftkv.internal-packages>none</raftkv.internal-packages>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- protobuf-bom stands before grpc-bom, which would bring an older protobuf that does not fit the generated code. -->
      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-bom</artifactId>
        <version>${protobuf.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.grpc</groupId>
        <artifactId>grpc-bom</artifactId>
        <version>${grpc.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>

      <!--
        gRPC asks for an older Netty. What we manage here does not reach those who depend on our modules, so that they
        would get both: grpc-netty brings none, and our modules name what it needs.
      -->
      <dependency>
        <groupId>io.grpc</groupId>
        <artifactId>grpc-netty</artifactId>
        <version>${grpc.version}</version>
        <exclusions>
          <exclusion>
            <groupId>io.netty</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>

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
        <artifactId>raft-testkit</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftkv</groupId>
        <artifactId>raft-playback</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftkv</groupId>
        <artifactId>raft-course</artifactId>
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
        <artifactId>kvctl</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftkv</groupId>
        <artifactId>kv-server-cluster</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftkv</groupId>
        <artifactId>jepsen-lite</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftkv</groupId>
        <artifactId>jepsen-lite-lessons</artifactId>
        <version>${project.version}</version>
      </dependency>

      <dependency>
        <groupId>com.google.code.gson</groupId>
        <artifactId>gson</artifactId>
        <version>${gson.version}</version>
      </dependency>
      <dependency>
        <groupId>org.rocksdb</groupId>
        <artifactId>rocksdbjni</artifactId>
        <version>${rocksdb.version}</version>
      </dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-core</artifactId>
        <version>${micrometer.version}</version>
      </dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-registry-prometheus</artifactId>
        <version>${micrometer.version}</version>
      </dependency>
      <dependency>
        <groupId>at.favre.lib</groupId>
        <artifactId>bcrypt</artifactId>
        <version>${bcrypt.version}</version>
      </dependency>
      <dependency>
        <groupId>com.nimbusds</groupId>
        <artifactId>nimbus-jose-jwt</artifactId>
        <version>${nimbus-jose-jwt.version}</version>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${picocli.version}</version>
      </dependency>
      <dependency>
        <groupId>org.ow2.asm</groupId>
        <artifactId>asm-tree</artifactId>
        <version>${asm.version}</version>
      </dependency>
      <dependency>
        <groupId>org.yaml</groupId>
        <artifactId>snakeyaml</artifactId>
        <version>${snakeyaml.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>ch.qos.logback</groupId>
        <artifactId>logback-classic</artifactId>
        <version>${logback.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jspecify</groupId>
        <artifactId>jspecify</artifactId>
        <version>${jspecify.version}</version>
      </dependency>
      <dependency>
        <groupId>org.hdrhistogram</groupId>
        <artifactId>HdrHistogram</artifactId>
        <version>${hdrhistogram.version}</version>
      </dependency>
      <dependency>
        <groupId>org.openjdk.jmh</groupId>
        <artifactId>jmh-core</artifactId>
        <version>${jmh.version}</version>
      </dependency>

      <dependency>
        <groupId>net.jqwik</groupId>
        <artifactId>jqwik</artifactId>
        <version>${jqwik.version}</version>
      </dependency>
      <dependency>
        <groupId>org.assertj</groupId>
        <artifactId>assertj-core</artifactId>
        <version>${assertj.version}</version>
      </dependency>
      <dependency>
        <groupId>org.xerial</groupId>
        <artifactId>sqlite-jdbc</artifactId>
        <version>${sqlite.version}</version>
      </dependency>
      <dependency>
        <groupId>org.awaitility</groupId>
        <artifactId>awaitility</artifactId>
        <version>${awaitility.version}</version>
      </dependency>
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit-junit5</artifactId>
        <version>${archunit.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jetbrains.lincheck</groupId>
        <artifactId>lincheck</artifactId>
        <version>${lincheck.version}</version>
      </dependency>
      <dependency>
        <groupId>io.etcd</groupId>
        <artifactId>jetcd-core</artifactId>
        <version>${jetcd.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
          <configuration>
            <archive>
              <manifest>
                <!-- For the version that kvctl and jepsen-lite print. -->
                <addDefaultImplementationEntries>true</addDefaultImplementationEntries>
              </manifest>
              <manifestEntries>
                <!-- What a module-info names that requires this jar; without it the file's name would decide. -->
                <Automatic-Module-Name>${raftkv.module}</Automatic-Module-Name>
              </manifestEntries>
            </archive>
          </configuration>
          <executions>
            <execution>
              <id>shared-test-classes</id>
              <phase>${raftkv.test-jar.phase}</phase>
              <goals>
                <goal>test-jar</goal>
              </goals>
              <configuration>
                <!-- Scripts take the jar in target for the module's own. -->
                <outputDirectory>${project.build.directory}/test-jar</outputDirectory>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-antrun-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-site-plugin</artifactId>
          <version>3.22.0</version>
        </plugin>

        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-enforcer-plugin</artifactId>
          <version>3.8.0</version>
        </plugin>

        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <showWarnings>true</showWarnings>
            <compilerArgs>
              <arg>-Xlint:all</arg>
              <!-- gRPC has only automatic modules. ApiTest checks the signatures of the API, without the internal packages. -->
              <arg>-Xlint:-requires-automatic,-requires-transitive-automatic,-exports,-missing-explicit-ctor</arg>
              <arg>-Werror</arg>
            </compilerArgs>
          </configuration>
          <executions>
            <execution>
              <id>default-testCompile</id>
              <configuration>
                <proc>none</proc>
                <useModulePath>false</useModulePath>
              </configuration>
            </execution>
          </executions>
        </plugin>

        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>build-helper-maven-plugin</artifactId>
          <version>3.9.1</version>
        </plugin>

        <plugin>
          <groupId>io.github.ascopes</groupId>
          <artifactId>protobuf-maven-plugin</artifactId>
          <version>5.1.14</version>
          <configuration>
            <protoc>${protoc.version}</protoc>
            <plugins>
              <plugin kind="binary-maven">
                <groupId>io.grpc</groupId>
                <artifactId>protoc-gen-grpc-java</artifactId>
                <version>${protoc-gen-grpc-java.version}</version>
                <!-- Without javax.annotation.Generated, which is not part of the JDK. -->
                <options>@generated=omit</options>
              </plugin>
            </plugins>
            <!-- The .proto files travel in the jar, so that other modules can import them. -->
            <embedSourcesInClassOutputs>true</embedSourcesInClassOutputs>
          </configuration>
          <executions>
            <execution>
              <!-- Eclipse and VS Code generate the classes when they open the project. -->
              <?m2e execute onConfiguration?>
              <goals>
                <goal>generate</goal>
              </goals>
            </execution>
          </executions>
        </plugin>

        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.7.0</version>
          <configuration>
            <!--
              One JVM per processor, each of which takes the next class when it has finished one. jqwik tries the last
              failing sample first, and would write that file next to the sources.
            -->
            <forkCount>${raftkv.test.jvms}</forkCount>
            <runOrder>${raftkv.test.order}</runOrder>
            <argLine>${raftkv.test.flags} -Djqwik.database=target/jqwik-database-${surefire.forkNumber}</argLine>
            <includes>
              <include>**/*Test.java</include>
            </includes>
            <groups>${raftkv.test.tags}</groups>
            <redirectTestOutputToFile>${raftkv.test.quiet}</redirectTestOutputToFile>
            <printSummary>${raftkv.test.names}</printSummary>
            <trimStackTrace>false</trimStackTrace>
            <useModulePath>false</useModulePath>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-source-plugin</artifactId>
          <version>3.5.0</version>
          <executions>
            <execution>
              <goals>
                <goal>jar-no-fork</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-javadoc-plugin</artifactId>
          <version>3.12.0</version>
          <configuration>
            <!-- A sentence that says it all needs no tag for each parameter beside it. Everything else is checked. -->
            <doclint>all,-missing</doclint>
            <failOnWarnings>true</failOnWarnings>
            <quiet>true</quiet>
            <!-- Each Javadoc would bring 4 MB of them. -->
            <additionalOptions>--no-fonts</additionalOptions>
            <excludePackageNames>*.internal:*.internal.*:*.proto:*.proto.*:${raftkv.internal-packages}</excludePackageNames>
            <legacyMode>${raftkv.is-automatic-module}</legacyMode>
            <!-- With it, Javadoc would show every exported package, also the internal ones. -->
            <sourceFileExcludes>
              <sourceFileExclude>module-info.java</sourceFileExclude>
            </sourceFileExcludes>
            <additionalJOptions>
              <additionalJOption>-J-XX:TieredStopAtLevel=1</additionalJOption>
              <additionalJOption>-J-XX:+UseSerialGC</additionalJOption>
            </additionalJOptions>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>3.7.0</version>
          <configuration>
            <!-- More JVMs than processors, because these tests mostly wait for servers. -->
            <forkCount>${raftkv.it.jvms}</forkCount>
            <argLine>${raftkv.test.flags}</argLine>
            <skipTests>${skipTests}</skipTests>
            <includes>
              <include>**/*IT.java</include>
            </includes>
            <groups>${raftkv.test.tags}</groups>
            <redirectTestOutputToFile>${raftkv.test.quiet}</redirectTestOutputToFile>
            <printSummary>${raftkv.test.names}</printSummary>
            <trimStackTrace>false</trimStackTrace>
            <useModulePath>false</useModulePath>
          </configuration>
          <executions>
            <execution>
              <goals>
                <goal>integration-test</goal>
                <goal>verify</goal>
              </goals>
            </execution>
          </executions>
        </plugin>

        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.11.0</version>
          <executions>
            <execution>
              <!-- With target/classes this is the class path of the scripts in bin/. -->
              <?m2e ignore?>
              <id>runtime-class-path</id>
              <phase>package</phase>
              <goals>
                <goal>copy-dependencies</goal>
              </goals>
              <configuration>
                <includeScope>runtime</includeScope>
                <outputDirectory>${project.build.directory}/lib</outputDirectory>
                <overWriteSnapshots>true</overWriteSnapshots>
              </configuration>
            </execution>
            <execution>
              <!-- The names of these jars, for the archive, in which all programs share one directory. -->
              <?m2e ignore?>
              <id>names-of-jars</id>
              <phase>${raftkv.class-path.phase}</phase>
              <goals>
                <goal>build-classpath</goal>
              </goals>
              <configuration>
                <includeScope>runtime</includeScope>
                <outputFile>${project.build.directory}/class-path</outputFile>
                <prefix>lib</prefix>
                <fileSeparator>/</fileSeparator>
                <pathSeparator>:</pathSeparator>
              </configuration>
            </execution>
          </executions>
        </plugin>

        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.12.0</version>
          <configuration>
            <java>
              <includes>
                <include>src/main/java/**/*.java</include>
                <include>src/test/java/**/*.java</include>
              </includes>
              <palantirJavaFormat/>
            </java>
            <upToDateChecking>
              <enabled>true</enabled>
            </upToDateChecking>
          </configuration>
          <executions>
            <execution>
              <phase>process-sources</phase>
              <goals>
                <goal>check</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
      </plugins>
    </pluginManagement>

    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-javadoc-plugin</artifactId>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <inherited>false</inherited>
        <executions>
          <execution>
            <id>maven-and-its-java</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireMavenVersion>
                  <version>[3.10,)</version>
                  <message>raft-kv builds with Maven 3.10 or later; this is Maven ${maven.version}.</message>
                </requireMavenVersion>
                <requireJavaVersion>
                  <version>[25,)</version>
                  <message>raft-kv builds with JDK 25 or later; Maven runs on Java ${java.version}: install one, and set JAVA_HOME to it.</message>
                </requireJavaVersion>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- The tests with the tag "slow", and only these. .ci/run runs them after the others. -->
      <id>slow</id>
      <properties>
        <raftkv.test.tags>slow</raftkv.test.tags>
        <raftkv.test.names>true</raftkv.test.names>
        <raftkv.slow.test.phase>test</raftkv.slow.test.phase>
        <raftkv.slow.it.phase>verify</raftkv.slow.it.phase>
      </properties>
    </profile>
    <profile>
      <!-- Only runs tests, with the classes, pages and archive of an earlier build. .ci/run builds once for all its stages. -->
      <id>built</id>
      <properties>
        <assembly.skipAssembly>true</assembly.skipAssembly>
        <exec.skip>true</exec.skip>
        <license.skipAddThirdParty>true</license.skipAddThirdParty>
        <maven.main.skip>true</maven.main.skip>
        <maven.resources.skip>true</maven.resources.skip>
        <protobuf.skip>true</protobuf.skip>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <skip>true</skip>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <profile>
      <!-- A test that is asked for by name runs whatever its tags are, and prints to the terminal. -->
      <id>named-tests</id>
      <activation>
        <property>
          <name>test</name>
        </property>
      </activation>
      <properties>
        <raftkv.test.tags>any() | none()</raftkv.test.tags>
        <raftkv.test.quiet>false</raftkv.test.quiet>
        <raftkv.test.names>true</raftkv.test.names>
        <raftkv.slow.test.phase>test</raftkv.slow.test.phase>
        <raftkv.slow.it.phase>verify</raftkv.slow.it.phase>
      </properties>
    </profile>
    <profile>
      <id>named-integration-tests</id>
      <activation>
        <property>
          <name>it.test</name>
        </property>
      </activation>
      <properties>
        <raftkv.test.tags>any() | none()</raftkv.test.tags>
        <raftkv.test.quiet>false</raftkv.test.quiet>
        <raftkv.test.names>true</raftkv.test.names>
        <raftkv.slow.test.phase>test</raftkv.slow.test.phase>
        <raftkv.slow.it.phase>verify</raftkv.slow.it.phase>
      </properties>
    </profile>
    <profile>
      <!-- Maven prints two lines for each step, also if it has nothing to do. -->
      <id>no-test-resources</id>
      <activation>
        <file>
          <missing>${basedir}/src/test/resources</missing>
        </file>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-resources-plugin</artifactId>
            <executions>
              <execution>
                <id>default-testResources</id>
                <phase>none</phase>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- The same for the main resources. A module that takes some from elsewhere names the phase again. -->
      <id>no-resources</id>
      <activation>
        <file>
          <missing>${basedir}/src/main/resources</missing>
        </file>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-resources-plugin</artifactId>
            <executions>
              <execution>
                <id>default-resources</id>
                <phase>none</phase>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Checks the format, and finds mistakes that the compiler does not see. Takes four times as long as compiling. -->
      <id>lint</id>
      <build>
        <plugins>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
          </plugin>
        </plugins>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-compiler-plugin</artifactId>
              <executions>
                <execution>
                  <id>default-compile</id>
                  <configuration>
                    <fork>true</fork>
                    <compilerArgs combine.children="append">
                      <!-- A broken link would otherwise show only when a user installs the libraries. -->
                      <arg>-Xdoclint:reference/protected</arg>
                      <arg>-J-XX:TieredStopAtLevel=1</arg>
                      <arg>-J-XX:+UseSerialGC</arg>
                      <arg>-XDcompilePolicy=simple</arg>
                      <arg>--should-stop=ifError=FLOW</arg>
                      <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
                      <!--
                        NullAway: everything of ours, but not what protoc generates. AddressSelection: a server listens at
                        the one address it is told, all others of a host name are not its own.
                      -->
                      <arg>-Xplugin:ErrorProne -XepDisableWarningsInGeneratedCode -Xep:AddressSelection:OFF -XepExcludedPaths:.*/target/generated-sources/.* -Xep:NullAway:ERROR -XepOpt:NullAway:AnnotatedPackages=io.raftkv -XepOpt:NullAway:UnannotatedSubPackages=io.raftkv.raft.internal.transport.proto,io.raftkv.client.proto,io.raftkv.server.proto</arg>
                      <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.api=ALL-UNNAMED</arg>
                      <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.file=ALL-UNNAMED</arg>
                      <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.main=ALL-UNNAMED</arg>
                      <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.model=ALL-UNNAMED</arg>
                      <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.parser=ALL-UNNAMED</arg>
                      <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.processing=ALL-UNNAMED</arg>
                      <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.tree=ALL-UNNAMED</arg>
                      <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.util=ALL-UNNAMED</arg>
                      <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.code=ALL-UNNAMED</arg>
                      <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.comp=ALL-UNNAMED</arg>
                    </compilerArgs>
                    <annotationProcessorPaths>
                      <path>
                        <groupId>com.google.errorprone</groupId>
                        <artifactId>error_prone_core</artifactId>
                        <version>${errorprone.version}</version>
                      </path>
                      <path>
                        <groupId>com.uber.nullaway</groupId>
                        <artifactId>nullaway</artifactId>
                        <version>${nullaway.version}</version>
                      </path>
                    </annotationProcessorPaths>
                  </configuration>
                </execution>
              </executions>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <profile>
      <!-- "mvn install -DskipTests" installs the libraries for other projects, whose editors show sources and Javadoc. -->
      <id>javadoc-jars</id>
      <activation>
        <property>
          <name>skipTests</name>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-source-plugin</artifactId>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-javadoc-plugin</artifactId>
            <executions>
              <execution>
                <goals>
                  <goal>jar</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
