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
  <artifactId>varve-mutation</artifactId>
  <name>Varve mutation tests</name>
  <description>Measures the tests of SQL and sync with PIT. Not published.</description>

  <properties>
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.install.skip>true</maven.install.skip>
    <varve.areas>.*</varve.areas>
    <varve.oneIn>60</varve.oneIn>
    <varve.places>.*</varve.places>
    <varve.seed>1</varve.seed>
    <varve.seconds>60</varve.seconds>
    <varve.tests>*Test</varve.tests>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.pitest</groupId>
      <artifactId>pitest-command-line</artifactId>
      <version>1.31.0</version>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-params</artifactId>
    </dependency>
    <dependency>
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-launcher</artifactId>
    </dependency>
    <dependency>
      <!-- Has the measured modules built first. -->
      <groupId>dev.varve</groupId>
      <artifactId>varve-cli</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
      <scope>provided</scope>
      <optional>true</optional>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <phase>verify</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <executable>${java.home}/bin/java</executable>
              <arguments>
                <argument>-Dvarve.oneIn=${varve.oneIn}</argument>
                <argument>-Dvarve.places=${varve.places}</argument>
                <argument>-Dvarve.seed=${varve.seed}</argument>
                <argument>-Dvarve.seconds=${varve.seconds}</argument>
                <argument>-Dvarve.tests=${varve.tests}</argument>
                <argument>-classpath</argument>
                <classpath/>
                <argument>dev.varve.mutation.Mutations</argument>
                <argument>${maven.multiModuleProjectDirectory}</argument>
                <argument>${varve.areas}</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
