//! Damage is never passed over in silence, and one intact copy repairs it.

use super::*;

/// Copies what `from` has and `to` lacks, as a keeper does.
pub(super) fn exchange(from: &Archive, to: &Archive) {
    for trail in from.offered() {
        let theirs = from.holding(&trail).unwrap();
        for _ in 0..20 {
            let Some((number, offset)) = to.holding(&trail).unwrap().next_wanted(&theirs, 0) else { break };
            to.copy(&trail, &from.read(&trail, number, offset).unwrap().unwrap()).unwrap();
        }
        to.learn(&trail, &theirs).unwrap();
    }
}

fn sign_each(cluster: &Cluster, node: &Archive, ids: std::ops::Range<usize>) {
    for id in ids {
        node.append(line(id, id, ANN).as_bytes()).unwrap();
        cluster.seal(node);
    }
}

fn found(node: &Archive) -> String {
    search_ids(node, &query(None), 9).concat()
}

fn fails_for_a_hole(node: &Archive) -> bool {
    node.search(&query(None), None, 99).is_err_and(|cause| Hole::is_cause_of(&cause))
}

/// Node 1 has stopped with three blocks. Returns their file, and a keeper with a copy.
fn stopped_writer(cluster: &Cluster) -> (PathBuf, Archive) {
    let writer = cluster.open(1);
    let keeper = cluster.open(2);
    write_public_keys(&cluster.root(1), &[PublicKey::new(cluster.key.public_key.clone())]).unwrap();
    sign_each(cluster, &writer, 1..4);
    exchange(&writer, &keeper);
    writer.close_unsigned().unwrap();
    (cluster.root(1).join("1-00000007/000000000001.blocks"), keeper)
}

fn check_repair(damage: impl FnOnce(&Path)) {
    let cluster = Cluster::new("c1");
    let (file, keeper) = stopped_writer(&cluster);
    let intact = fs::read(&file).unwrap();
    damage(&file);
    // A flipped bit can state a later format, with which no node starts.
    if Archive::check_format(&cluster.root(1)).is_err() {
        return;
    }

    let writer = cluster.open(1);
    writer.scrub(&|| false).unwrap();
    sign_each(&cluster, &writer, 4..5);
    let is_length_corrected = fs::read(&file).is_ok_and(|content| content.starts_with(&intact));
    if !is_length_corrected {
        assert!(fails_for_a_hole(&writer));
        assert!(!cluster.verify(1).is_empty());
    }

    exchange(&writer, &keeper);
    exchange(&keeper, &writer);
    assert_eq!([found(&writer), found(&keeper)], ["4321"; 2]);
    assert_eq!(cluster.verify(1), Vec::<String>::new());
    assert_eq!(cluster.verify(2), Vec::<String>::new());
    drop(writer);
    assert_eq!(found(&cluster.open(1)), "4321");
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(40))]

    #[test]
    fn a_keeper_repairs_any_flipped_bit(place in any::<prop::sample::Index>(), bit in 0..8u8) {
        check_repair(|file| {
            let mut bytes = fs::read(file).unwrap();
            *place.get_mut(&mut bytes) ^= 1 << bit;
            fs::write(file, bytes).unwrap();
        });
    }
}

#[test]
fn a_keeper_repairs_removed_blocks_and_files() {
    for index in 0..3 {
        check_repair(|file| edit_blocks(file, |blocks| drop(blocks.remove(index))));
    }
    check_repair(|file| fs::write(file, "").unwrap());
    check_repair(|file| fs::remove_file(file).unwrap());
    check_repair(|file| fs::remove_dir_all(file.parent().unwrap()).unwrap());
}

#[test]
fn a_hole_stops_only_its_period_and_its_trail_until_it_is_accepted() {
    let cluster = Cluster::new("c1");
    let (file, _) = stopped_writer(&cluster);
    let writer = cluster.open(1);
    // The writer finds this damage while it reads for a peer.
    edit_blocks(&file, |blocks| blocks[1].1[20] ^= 1);
    let keeper = cluster.open(3);
    copy(&writer, &keeper);
    sign_each(&cluster, &keeper, 4..5);

    assert!(fails_for_a_hole(&writer) && fails_for_a_hole(&keeper));
    assert_eq!(holes_in(&cluster.root(3)).unwrap(), keeper.holes());
    keeper.search(&Query { times: (1_795_285_000, i64::MAX), ..query(None) }, None, 9).unwrap();

    let deliver = |after: &Signed| keeper.signed(ANN, after.blocks.clone(), 0, usize::MAX);
    let ids = |signed: &Signed| signed.records.iter().map(|record| record.event_id.clone()).collect::<String>();
    let first = deliver(&Signed::default()).unwrap();
    assert_eq!(ids(&first), "14");
    assert!(!first.is_all);
    assert!(Hole::is_cause_of(&deliver(&first).unwrap_err()));

    writer.accept_loss(&writer.holes()[0], 0).unwrap();
    exchange(&writer, &keeper);
    assert_eq!(ids(&deliver(&first).unwrap()), "3");
    assert_eq!(found(&keeper), "431");
    assert_eq!(keeper.search(&query(None), None, 9).unwrap().losses.len(), 1);
    assert_eq!(cluster.verify(1), ["trail 1-00000007: block 2 is missing"]);
}

#[test]
fn a_writer_that_reuses_a_number_costs_no_record() {
    let cluster = Cluster::new("c1");
    let (file, keeper) = stopped_writer(&cluster);
    // As after a rollback of the disk, nothing shows that there was a third block.
    edit_blocks(&file, |blocks| blocks.truncate(2));
    fs::remove_file(cluster.root(1).join("ledger-1-00000007.json")).unwrap();
    let writer = cluster.open(1);
    sign_each(&cluster, &writer, 4..6);

    copy(&writer, &keeper);
    assert!(fails_for_a_hole(&keeper));
    exchange(&writer, &keeper);
    exchange(&keeper, &writer);
    assert_eq!([found(&writer), found(&keeper)], ["54321"; 2]);
    assert_eq!(cluster.verify(1), Vec::<String>::new());
    assert_eq!(cluster.verify(2), Vec::<String>::new());
}

#[test]
fn records_that_turn_up_after_the_end_of_their_trail_are_kept() {
    for signed_until in 4..=6 {
        let cluster = Cluster::new("c1");
        let (_, keeper) = stopped_writer(&cluster);
        let writer = cluster.open(1);
        keeper.end(writer.own(), &Links::new(), &|header| cluster.sign(header)).unwrap();
        let delivered = keeper.signed(ANN, Signed::default().blocks, 0, usize::MAX).unwrap();

        sign_each(&cluster, &writer, 4..signed_until);
        for id in signed_until..7 {
            writer.append(line(id, id, ANN).as_bytes()).unwrap();
        }
        drop(writer);

        // The node rejoins with another id.
        let rejoined = Archive::open(&cluster.root(1), cluster.id, 3, [0; 4]).unwrap();
        exchange(&keeper, &rejoined);
        exchange(&rejoined, &keeper);
        assert_eq!([found(&rejoined), found(&keeper)], ["654321"; 2], "{signed_until}");

        for trail in keeper.names() {
            keeper.end(&trail, &Links::new(), &|header| cluster.sign(header)).unwrap();
        }
        let late = keeper.signed(ANN, delivered.blocks, 0, usize::MAX).unwrap();
        assert_eq!(late.records.iter().map(|record| record.event_id.as_str()).collect::<String>(), "456");
        assert!(keeper.signed(ANN, late.blocks, 0, usize::MAX).unwrap().records.is_empty());
        assert_eq!(cluster.verify(1), Vec::<String>::new());
        assert_eq!(cluster.verify(2), Vec::<String>::new());
    }
}

#[test]
fn expired_blocks_are_no_hole_and_are_not_fetched_again() {
    let cluster = Cluster::new("c1");
    let [writer, keeper, newcomer] = [1, 2, 3].map(|node| cluster.open(node));
    sign_each(&cluster, &writer, 0..30);
    exchange(&writer, &keeper);
    keeper.retain(i64::MAX, 0).unwrap();
    let kept = found(&keeper);
    assert_ne!(kept, found(&writer));

    exchange(&writer, &keeper);
    exchange(&keeper, &newcomer);
    assert_eq!([found(&keeper), found(&newcomer)], [kept.as_str(); 2]);
    exchange(&writer, &newcomer);
    assert_eq!(found(&newcomer), found(&writer));
    assert_eq!(cluster.verify(2), Vec::<String>::new());
    assert_eq!(cluster.verify(3), Vec::<String>::new());
}

#[test]
fn an_old_copy_opens_no_hole_at_a_new_keeper() {
    let cluster = Cluster::new("c1");
    let [writer, replica, newcomer] = [1, 2, 3].map(|node| cluster.open(node));
    sign_each(&cluster, &writer, 0..2);
    exchange(&writer, &replica);
    sign_each(&cluster, &writer, 2..30);
    writer.retain(i64::MAX, 0).unwrap();

    exchange(&writer, &newcomer);
    exchange(&replica, &newcomer);
    assert_eq!(found(&newcomer), found(&writer));
}

#[test]
fn a_damaged_unsigned_record_is_reported_and_a_torn_one_is_not() {
    let record = line(2, 2, ANN);
    let rows = [(record.replacen('{', "z", 1), 1), (record.replacen(':', ";", 1), 1), (record[..9].to_owned(), 0)];
    for (last_line, reports) in rows {
        let cluster = Cluster::new("c1");
        let [writer, keeper] = [1, 2].map(|node| cluster.open(node));
        writer.append([line(1, 1, ANN), last_line].concat().as_bytes()).unwrap();
        writer.sync().unwrap();
        assert_eq!(writer.search(&query(None), None, 9).unwrap().losses.len(), reports, "before it is signed");
        exchange(&writer, &keeper);
        keeper.end(writer.own(), &Links::new(), &|header| cluster.sign(header)).unwrap();
        drop(writer);
        let writer = cluster.open(1);
        cluster.seal(&writer);

        for node in [&writer, &keeper] {
            assert_eq!(found(node), "1");
            assert_eq!(node.search(&query(None), None, 9).unwrap().losses.len(), reports);
            let keys = vec![PublicKey::new(cluster.key.public_key.clone())];
            let (trails, _) = verify(node.directory(), keys, &Links::new()).unwrap();
            assert_eq!(trails[writer.own()].unreadable.len(), reports);
        }
    }
}

#[test]
fn the_trail_of_another_cluster_on_a_reused_disk_is_no_hole() {
    let previous = Cluster::new("c0");
    sign_each(&previous, &previous.open(1), 1..2);
    let cluster = Cluster::new("c1");
    let reused = Archive::open(&previous.root(1), cluster.id, 2, [0; 4]).unwrap();
    sign_each(&cluster, &reused, 2..3);

    let keeper = cluster.open(3);
    exchange(&reused, &keeper);
    assert_eq!(found(&keeper), "2");
}

#[test]
fn the_json_of_inventories_and_ledgers_is_pinned() {
    let json = concat!(
        r#"{"node":1,"trails":{"1-00000007":{"blocks":[[2,3]],"journals":{"5":6},"#,
        r#""ledger":{"signed":4,"deleted":1,"expired":0,"lost":[[4,4]],"lost_before":7},"#,
        r#""is_own":true,"has_ended":false}},"dismissed":[8]}"#,
    );
    assert_eq!(serde_json::to_string(&serde_json::from_str::<Inventory>(json).unwrap()).unwrap(), json);
}
