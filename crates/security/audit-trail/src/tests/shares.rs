//! A flood displaces only its own records, and excerpts are read, copied and verified as blocks are.

use super::repair::exchange;
use super::*;

const CAPACITY: u64 = 6 * FILE_BYTES;
const BLOCKS: usize = 100;

/// Signs a block for each of `ids`, with 30 records of Bob. Every fourth has one of Ann among them.
fn flood(cluster: &Cluster, node: &Archive, ids: std::ops::Range<usize>) {
    for id in ids {
        for number in 0..30 {
            node.append(line(1_000 + 30 * id + number, id, BOB).as_bytes()).unwrap();
            if number == 9 && id.is_multiple_of(4) {
                node.append(line(id, id, ANN).as_bytes()).unwrap();
            }
        }
        cluster.seal(node);
    }
}

fn share(cluster: &Cluster, node: &Archive, census: &mut Census) -> Deletions {
    write_public_keys(node.directory(), &[PublicKey::new(cluster.key.public_key.clone())]).unwrap();
    node.share_space(census, CAPACITY, &|header| cluster.sign(header), &|| false).unwrap()
}

fn flooded(cluster: &Cluster) -> Archive {
    let node = cluster.open(1);
    flood(cluster, &node, 0..BLOCKS);
    share(cluster, &node, &mut Census::default());
    node
}

/// Ann's records in some blocks, the newest first.
fn ids_of_ann(ids: std::ops::Range<usize>) -> Vec<String> {
    ids.rev().filter(|id| id.is_multiple_of(4)).map(|id| id.to_string()).collect()
}

fn first_excerpt(node: &Archive) -> PathBuf {
    store::excerpt_files(&node.directory().join("1-00000007")).unwrap().pop_first().unwrap().1
}

#[test]
fn a_lasting_flood_displaces_only_its_own_oldest_records() {
    let cluster = Cluster::new("c1");
    let node = cluster.open(1);
    let mut census = Census::default();
    for round in 0..3 {
        flood(&cluster, &node, round * BLOCKS..(round + 1) * BLOCKS);
        assert_eq!(Vec::from_iter(share(&cluster, &node, &mut census).into_keys()), [BOB]);
        assert!((CAPACITY * 2 / 3..=CAPACITY).contains(&node.bytes()), "an idle share is free: {}", node.bytes());
    }
    assert!(node.trails()[node.own()].excerpts.visible.len() <= 4, "small excerpts are joined");

    node.close_unsigned().unwrap();
    drop(node);
    let node = cluster.open(1);
    assert_eq!(cluster.verify(1), [""; 0]);
    assert_eq!(search_ids(&node, &query(None), 7), ids_of_ann(0..3 * BLOCKS));
    assert_eq!(node.search(&query(None), None, usize::MAX).unwrap().deleted_until, None);

    let of_bob = node.search(&Query { account: BOB.to_owned(), ..query(None) }, None, usize::MAX).unwrap();
    let newest = (0..1_000 + 90 * BLOCKS).rev();
    assert!(of_bob.records.iter().zip(newest).all(|(record, id)| record.event_id == id.to_string()));
    assert!(of_bob.deleted_until.unwrap() >= of_bob.records.last().unwrap().event_time - 1);

    node.retain(i64::MAX, u64::MAX).unwrap();
    assert!(!node.has_excerpts(), "they expire");
    assert_eq!(cluster.verify(1), [""; 0]);
}

#[test]
fn searches_and_deliveries_resume_within_an_excerpt() {
    let cluster = Cluster::new("c1");
    let node = cluster.open(1);
    flood(&cluster, &node, 0..BLOCKS);
    let first_page = node.search(&query(None), None, 20).unwrap();
    share(&cluster, &node, &mut Census::default());

    let rest = node.search(&query(None), first_page.next, 99).unwrap().records;
    assert_eq!(Vec::from_iter(rest.into_iter().map(|record| record.event_id)), ids_of_ann(0..20));

    let delivered = node.signed(ANN, [(node.own().clone(), 9)].into(), 0, usize::MAX).unwrap().records;
    assert_eq!(Vec::from_iter(delivered.into_iter().rev().map(|record| record.event_id)), ids_of_ann(9..BLOCKS));

    let loss_of = |account| node.signed(account, [].into(), 0, usize::MAX).unwrap().loss;
    assert_eq!(loss_of(ANN), None);
    assert!(loss_of(BOB).is_some());
}

#[test]
fn a_keeper_fills_its_hole_with_an_excerpt_that_overlaps_its_blocks() {
    let cluster = Cluster::new("c1");
    let [writer, keeper] = [1, 2].map(|node| cluster.open(node));
    flood(&cluster, &writer, 0..10);
    exchange(&writer, &keeper);
    flood(&cluster, &writer, 10..BLOCKS);
    share(&cluster, &writer, &mut Census::default());
    exchange(&writer, &keeper);

    let first_of_bob = Query { account: BOB.to_owned(), ..query(Some(Attribute::EventId("1000".to_owned()))) };
    assert_eq!(search_ids(&keeper, &first_of_bob, 9), ["1000"], "a peer's excerpt deletes nothing");
    for _ in 0..2 {
        assert_eq!(search_ids(&keeper, &query(None), 3), ids_of_ann(0..BLOCKS));
        assert_eq!(cluster.verify(2), [""; 0]);

        let mut printed = Vec::new();
        write_records(keeper.directory(), ("", "9999"), &mut printed).unwrap();
        let printed = String::from_utf8(printed).unwrap();
        assert_eq!(printed.lines().filter(|record| record.contains(ANN)).count(), BLOCKS / 4);
        share(&cluster, &keeper, &mut Census::default());
    }
}

#[test]
fn a_changed_or_deleted_excerpt_is_a_hole_that_a_peer_fills() {
    for is_deleted in [false, true] {
        let cluster = Cluster::new("c1");
        let writer = flooded(&cluster);
        let keeper = cluster.open(2);
        exchange(&writer, &keeper);

        let path = first_excerpt(&writer);
        let mut content = fs::read(&path).unwrap();
        *content.iter_mut().nth_back(20).unwrap() ^= 1;
        if is_deleted {
            fs::remove_file(&path).unwrap()
        } else {
            fs::write(&path, content).unwrap()
        }
        assert_ne!(cluster.verify(1), [""; 0]);
        assert!(Hole::is_cause_of(&writer.search(&query(None), None, 99).unwrap_err()));

        exchange(&keeper, &writer);
        assert_eq!(search_ids(&writer, &query(None), 9), ids_of_ann(0..BLOCKS));
        assert_eq!(cluster.verify(1), [""; 0]);
    }
}

#[test]
fn a_forged_block_gets_no_new_signature() {
    let cluster = Cluster::new("c1");
    let node = cluster.open(1);
    flood(&cluster, &node, 0..2);
    flood(&Cluster::new("c1"), &node, 2..3);
    flood(&cluster, &node, 3..BLOCKS);
    for _ in 0..2 {
        share(&cluster, &node, &mut Census::default());
        assert!(cluster.verify(1).iter().any(|finding| finding.contains("block 3 ")), "{:?}", cluster.verify(1));
    }
}

#[test]
fn an_export_has_the_excerpts_and_names_what_they_lack() {
    let cluster = Cluster::new("c1");
    let node = flooded(&cluster);
    let file = cluster.directory.path().join("export");
    let exported = export(node.directory(), ("", "9999"), &mut fs::File::create(&file).unwrap()).unwrap();

    let (trails, findings) =
        verify(&file, vec![PublicKey::new(cluster.key.public_key.clone())], &Links::new()).unwrap();
    assert_eq!(findings, [""; 0]);
    assert_eq!(Vec::from_iter(trails[node.own()].deleted.keys()), [BOB]);
    assert_eq!(trails[node.own()].records, exported);

    let mut printed = Vec::new();
    write_records(&file, ("", "9999"), &mut printed).unwrap();
    let printed = String::from_utf8(printed).unwrap();
    assert_eq!(printed.lines().count() as u64, exported);
    assert_eq!(printed.lines().filter(|record| record.contains(ANN)).count(), BLOCKS / 4);
}

#[test]
fn ordinary_records_do_not_pay_for_random_bytes_in_their_blocks() {
    let cluster = Cluster::new("c1");
    let node = cluster.open(1);
    for block in 0..12 {
        for number in 0..20 {
            node.append(line(20 * block + number, block, ANN).as_bytes()).unwrap();
        }
        let noise = hex::encode(crypto::random_bytes::<2_500>());
        node.append(line(0, block, BOB).replace("Encrypt", &noise).as_bytes()).unwrap();
        cluster.seal(&node);
    }
    assert_eq!(Vec::from_iter(share(&cluster, &node, &mut Census::default()).into_keys()), [BOB]);
}

#[test]
fn searches_name_whole_files_that_were_deleted_early() {
    let cluster = Cluster::new("c1");
    let [writer, keeper, newcomer] = [1, 2, 3].map(|node| cluster.open(node));
    flood(&cluster, &writer, 0..20);
    exchange(&writer, &keeper);
    let until = writer.retain(0, 0).unwrap().last().unwrap().to;
    exchange(&writer, &keeper);
    exchange(&writer, &newcomer);

    for (node, since, losses) in [(&writer, until, 1), (&writer, until + 1, 0), (&keeper, 0, 0), (&newcomer, 0, 1)] {
        let page = node.search(&Query { times: (since, i64::MAX), ..query(None) }, None, 9).unwrap();
        assert_eq!(page.losses.len(), losses, "{} since {since}", node.own());
    }
}

#[test]
fn an_excerpt_under_a_replaced_key_hides_no_block_silently() {
    let cluster = Cluster::new("c1");
    let thief = Cluster::new("c1");
    let node = cluster.open(1);
    node.set_capacity(0);
    flood(&cluster, &node, 10..13);

    let empty = excerpt::Content { first: 2, last: 2, ..excerpt::Content::default() };
    let forged = empty.encode("c1", node.own(), &|header| thief.sign(header)).unwrap();
    node.trails_mut().get_mut(node.own()).unwrap().insert_excerpt(&forged, store::Origin::Own).unwrap();

    for (until, faults) in [("2026-11-21T18:00:00Z", 1), ("2026-11-21T19:00:00Z", 0)] {
        let replaced = PublicKey { der: thief.key.public_key.clone(), valid_until: Some(until.to_owned()) };
        let keys = vec![PublicKey::new(cluster.key.public_key.clone()), replaced];
        let (trails, findings) = verify(node.directory(), keys, &Links::new()).unwrap();
        assert_eq!(findings.len(), faults, "{findings:?}");
        assert_eq!(trails[node.own()].unanchored, Ranges::span(2, 2));
    }
}
