package example;

import io.quarkus.runtime.QuarkusApplication;
import io.quarkus.runtime.annotations.QuarkusMain;
import jakarta.persistence.EntityManager;
import jakarta.transaction.Transactional;

/// Books a delivery, and prints the stock, which grows with each run.
@QuarkusMain
public class PartsApplication implements QuarkusApplication {
  private final EntityManager entities;

  PartsApplication(EntityManager entities) {
    this.entities = entities;
  }

  @Override
  @Transactional
  public int run(String... arguments) {
    Delivery delivery = new Delivery();
    delivery.part = "gear";
    delivery.quantity = 42;
    entities.persist(delivery);
    long stock =
        entities.createQuery("SELECT sum(quantity) FROM Delivery", Long.class).getSingleResult();
    IO.println("stock " + stock);
    return 0;
  }
}
