package dev.varve.spring.library;

import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.Lob;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;

/// An application that says nothing about its database.
@SpringBootConfiguration
@EnableAutoConfiguration
class Library {
  @Entity(name = "Title")
  static class Title {
    @Id
    @GeneratedValue(strategy = GenerationType.IDENTITY)
    Long id;

    String name;
    @Lob String summary;

    static Title of(String name) {
      Title title = new Title();
      title.name = name;
      title.summary = name.repeat(1000);
      return title;
    }
  }
}
