<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.varve</groupId>
    <artifactId>varve-parent</artifactId>
    <version>0.5.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>varve-rigs</artifactId>
  <name>Varve rigs</name>
  <description>Crash, fault, damage, kill and metamorphic rigs over the store. Not published.</description>

  <properties>
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.install.skip>true</maven.install.skip>
    <rigs.argLine>-ea -Xmx2g --enable-native-access=ALL-UNNAMED -Dvarve.invariants=true</rigs.argLine>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.varve</groupId>
      <artifactId>varve-core</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.varve</groupId>
      <artifactId>varve-core</artifactId>
      <type>test-jar</type>
    </dependency>
    <dependency>
      <!-- Found by itself: the metamorphic rig compresses with it too. -->
      <groupId>dev.varve</groupId>
      <artifactId>varve-zstd</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
      <scope>provided</scope>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- MPL-2.0; for tests alone. -->
      <groupId>org.jetbrains.lincheck</groupId>
      <artifactId>lincheck</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <executions>
          <execution>
            <!-- Rigs run much code a few times: its best compilation would take longer than they do. -->
            <id>default-test</id>
            <configuration>
              <argLine>${rigs.argLine} -XX:TieredStopAtLevel=1 ${varve.testArgs}</argLine>
              <excludedGroups>threads</excludedGroups>
            </configuration>
          </execution>
          <execution>
            <!-- Of threads the compiler that orders most anew is to be seen. -->
            <id>threads</id>
            <goals>
              <goal>test</goal>
            </goals>
            <configuration>
              <!-- Lincheck brings an agent along. -->
              <argLine>${rigs.argLine} -XX:+EnableDynamicAgentLoading ${varve.testArgs}</argLine>
              <groups>threads &amp; (${varve.tags})</groups>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <!-- What the command varve-rigs needs on the class path beside its own classes. -->
            <id>libraries</id>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- The harnesses use the core's test classes, so they are skipped with those. -->
      <id>without-tests</id>
      <activation>
        <property>
          <name>maven.test.skip</name>
          <value>true</value>
        </property>
      </activation>
      <properties>
        <maven.main.skip>true</maven.main.skip>
      </properties>
    </profile>
  </profiles>
</project>
