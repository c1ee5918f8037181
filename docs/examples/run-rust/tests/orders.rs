use kafrust::{ConsumerConfig, ProducerConfig, ProducerRecord};

#[tokio::test]
async fn an_order_is_published() -> Result<(), Box<dyn std::error::Error>> {
    let servers = std::env::var("KAFKA_BOOTSTRAP_SERVERS")?;

    let mut producer = ProducerConfig::new(servers.split(',')).build().await?;
    producer.send(ProducerRecord::to("orders").value("coffee")).await?;

    let mut consumer = ConsumerConfig::new(servers.split(',')).build().await?;
    consumer.assign("orders", 0, 0);
    let records = consumer.poll().await?;
    assert_eq!(records[0].value(), Some("coffee".as_bytes()));
    Ok(())
}
