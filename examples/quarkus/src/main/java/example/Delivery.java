package example;

import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.Id;

@Entity
public class Delivery {
  @Id @GeneratedValue public long id;
  public String part = "";
  public int quantity;
}
