package dev.varve.spring.library;

import java.util.List;
import org.springframework.data.jpa.repository.JpaRepository;

interface Titles extends JpaRepository<Library.Title, Long> {
  List<Library.Title> findByNameStartingWith(String prefix);
}
